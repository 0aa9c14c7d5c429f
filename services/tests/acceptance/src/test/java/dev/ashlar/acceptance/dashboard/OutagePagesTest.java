package dev.ashlar.acceptance.dashboard;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.etcd.Secrets;

import static org.assertj.core.api.Assertions.assertThat;

/** The dashboard of a cluster with tokens, while its processes hang and its tokens end. */
@Tag("faults")
class OutagePagesTest extends Dashboard {
    private static final String SHOP = "/v1/keyspaces/shop";

    @TempDir
    static Path directory;

    private Secrets secrets;

    @Override
    LocalCluster cluster() throws IOException, InterruptedException {
        secrets = Secrets.make(directory, "team:write@shop:team/");
        return LocalCluster.start("outage-pages", ClusterSize.STANDARD, secrets.withTokens());
    }

    @AfterEach
    void thawAll() {
        cluster.processes().stream().filter(process -> !process.isRunning()).forEach(ServerProcess::thaw);
        cluster.awaitLeaders();
    }

    @AfterAll
    void stopCluster() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void aPageClaimsNoHealthThatItsCoordinatorDoesNotKnow() throws IOException {
        List<ServerProcess> coordinators = cluster.coordinators();
        open("#/cluster", "root");
        browser.awaitText("Tolerates one store failure.");

        coordinators.getFirst().freeze();
        browser.awaitText("Not current: no response came in time.");
        assertNoClaims("no response");
        picture("silent", WIDE, false);
        picture("silent-phone", PHONE, true);

        coordinators.subList(1, 3).forEach(ServerProcess::freeze);
        coordinators.getFirst().thaw();
        browser.awaitText("the coordinators have no leader");
        assertNoClaims("unknown");
        picture("no-leading-coordinator", WIDE, false);

        // The timeline takes a shorter time without a leader for an election.
        browser.eval("window.since = Date.now()");
        browser.awaitTrue("Date.now() - since > 8000");
        coordinators.subList(1, 3).forEach(ServerProcess::thaw);
        browser.click("Live");
        browser.awaitText("cluster unobserved");
        browser.awaitText("Tolerates one store failure.");
        assertThat(texts(".lane .phase.unknown")).isNotEmpty();
        picture("live-after-gap", WIDE, false);
    }

    private void assertNoClaims(String health) {
        assertThat(texts("#health")).containsExactly(health);
        assertThat(texts("#summary")).containsExactly("It is not known whether the cluster serves.");
        assertThat(texts("td[data-label='Requests a second']")).containsOnly("");
        assertThat(texts("td[data-label=State]").subList(0, 3)).containsOnly("unknown");
        assertThat(texts("#shards tbody th")).containsExactly("0 leader not known");
    }

    @Test
    void hangingStoresAreShownAndLeaveAnUnknownOutcomeAndEvents() throws IOException {
        List<ServerProcess> stores = cluster.stores();
        Http admin = admin(stores.get(1));
        admin.send("PUT", "/v1/kv/folder/a", "x").is(201);
        admin.post("/v1/locks/job", "{\"owner\":\"worker-1\",\"ttl\":\"1h\"}");
        open("#/locks/", "root");
        browser.awaitText("worker-1");

        stores.forEach(ServerProcess::freeze);
        browser.awaitText("Not current: ");
        picture("locks-not-current", WIDE, false);
        stores.subList(1, 3).forEach(ServerProcess::thaw);
        browser.awaitTrue("document.querySelector('#locks .age').hidden");

        browser.eval("location.hash = '#/keys/folder%2F'");
        browser.click("Delete all…");
        browser.awaitText("Delete 1 key?");
        browser.eval("(real => { window.fetch = async (path, options) => {"
                + " if (options.method === 'DELETE') await (window.held ??= new Promise(go => { window.send = go; }));"
                + " return real(path, options); }; })(fetch)");
        browser.click("Delete 1 key");
        browser.awaitTrue("!!window.send");
        stores.get(1).freeze();
        withShortDeadlines(() -> {
            browser.eval("send()");
            browser.awaitText("Delete all: the outcome is unknown");
        });
        picture("unknown-outcome", WIDE, false);

        browser.click("Events");
        browser.type("search", "shard_leader_lost");
        String newest = "document.querySelector('#events td[data-label=Event]').textContent";
        browser.awaitTrue(newest + " === 'shard has no leader'");
        stores.subList(0, 2).forEach(ServerProcess::thaw);
        browser.awaitTrue(newest + " === 'shard serves again'");
        picture("events-of-outage", WIDE, false);
    }

    @Test
    void aDrainedStoreKeepsItsMarkWhileItHangs() {
        open("#/cluster", "root");
        browser.awaitText("Tolerates one store failure.");
        browser.eval("document.getElementById('Drain-store-2').click()");
        browser.click("Drain store-2");
        browser.awaitText("serving, drained");
        assertThat(texts("#transfer-0-store-2")).as("the offer to lead").isEmpty();

        cluster.stores().getLast().freeze();
        browser.awaitText("down, drained");
        browser.click("Undrain…");
        browser.click("Undrain store-2");

        browser.awaitText("Undrain store-2: ordered.");
    }

    @Test
    void olderEventsAreShownOnRequest() {
        Http admin = admin(cluster.stores().getFirst());
        for (int rate = 1; rate <= 205; rate++) {
            admin.send("PUT", "/v1/keyspaces/busy?requests_per_s=" + rate, "").is(200);
        }
        open("#/events", "root");
        browser.awaitText("These are the newest 200 events.");

        browser.click("More");

        browser.awaitText("cluster formed");
    }

    @Test
    void aTokenForAPrefixOpensThereAndItsEndKeepsTheEdit() throws Exception {
        Http admin = admin(cluster.stores().getFirst());
        admin.send("PUT", SHOP, "").is(200);
        admin.send("PUT", SHOP + "/kv/team/url", "old").is(201);
        open("", "team");
        browser.click("url");
        browser.click("Keys");
        browser.click("url");
        browser.click("Edit");
        browser.type("text", "new");

        String next = secrets.rotate("team").get("team");
        browser.awaitText("The cluster does not accept this token.");
        browser.click("Save");
        browser.awaitText("Save: not done.");
        assertThat(browser.eval("document.body.innerText").asText())
                .contains("does not accept this token")
                .doesNotContain("session has expired");
        browser.type("token", "\u200b" + next);
        browser.click("Use token");
        browser.awaitText("This is no token");
        picture("token-phone", PHONE, false);
        cluster.await("all processes to know the new token", () -> cluster.processes().stream()
                .allMatch(process -> new Http(process.ports().url(), next)
                                .send("GET", "/v1/cluster", "")
                                .status()
                        == 200));
        browser.type("token", next);
        browser.click("Use token");
        browser.click("Save");

        browser.awaitText("Saved.");
        assertThat(admin.send("GET", SHOP + "/kv/team/url", "").body()).isEqualTo("new");
    }

    private Http admin(ServerProcess store) {
        return new Http(store.ports().url(), secrets.tokens().get("root"));
    }

    private void open(String address, String token) {
        browser.load(page + "#/events");
        browser.awaitTrue("location.hash === '#/events'");
        browser.eval("sessionStorage.clear()");
        browser.load(page + address);
        browser.awaitText("This cluster asks for a token.");
        browser.type("token", secrets.tokens().get(token));
        browser.click("Use token");
    }
}
