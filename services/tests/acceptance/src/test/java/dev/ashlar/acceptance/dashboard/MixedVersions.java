package dev.ashlar.acceptance.dashboard;

import java.io.IOException;
import java.io.UncheckedIOException;

import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** The dashboard of this build during a rollout, while a coordinator and a store of the last release serve it. */
public final class MixedVersions {
    private MixedVersions() {}

    /**
     * Looks at the cluster, and edits, deletes and releases through a coordinator of this build. Fails without a browser.
     *
     * @param oldStore runs {@code oldVersion}
     */
    public static void check(ServerProcess coordinator, ServerProcess oldStore, String oldVersion, String token) {
        Http store = new Http(oldStore.ports().url(), token);
        // The values are numbers, since the WatchClient of the rollout parses the value of every key.
        store.send("PUT", "/v1/kv/page/a?ttl=1h", "1").is(201);
        store.post("/v1/locks/page/job", "{\"owner\":\"worker-1\",\"ttl\":\"1h\"}");
        try (Browser browser = Browser.open().orElseThrow()) {
            browser.load(coordinator.ports().url() + "/#/live");
            browser.awaitText("This cluster asks for a token.");
            browser.type("token", token);
            browser.click("Use token");
            browser.awaitText(" on " + oldVersion);
            browser.click("Cluster");
            browser.awaitText("This cluster has data format 4");
            browser.click("Keyspaces");
            browser.awaitTrue("/unknown|are not known/.test(document.getElementById('keyspaces').innerText)");

            browser.eval("location.hash = '#/key/page%2Fa'");
            browser.click("Edit");
            browser.type("text", "2");
            browser.click("Save");
            browser.awaitText("Saved.");
            assertThat(store.send("GET", "/v1/kv/page/a", "").body()).isEqualTo("2");

            browser.click("page/");
            browser.click("Delete all…");
            browser.click("Delete 1 key");
            browser.awaitText("Deleted 1 key.");

            browser.eval("location.hash = '#/locks/page%2F'");
            browser.click("Release…");
            browser.click("Release it");
            browser.awaitText("worker-1 no longer holds page/job.");
            assertThat(browser.faults()).isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
