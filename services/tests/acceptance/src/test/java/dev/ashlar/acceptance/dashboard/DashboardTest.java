package dev.ashlar.acceptance.dashboard;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** The dashboard apart from its keys: cluster, locks, events and orders. */
@Tag("faults")
class DashboardTest extends Dashboard {
    /** The tests need a cluster that has seen no backup and no restart. */
    @Override
    LocalCluster cluster() {
        return LocalCluster.start("dashboard", new ClusterSize(1, 1, 2));
    }

    @AfterAll
    void stopCluster() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void noFileOfThePageIsKeptByABrowser() throws Exception {
        browser.load(page);
        browser.awaitTrue("document.querySelectorAll('.leads').length > 0");
        List<String> files = new ArrayList<>(requests("/dashboard/"));
        assertThat(files).hasSizeGreaterThan(8);
        files.add(page);
        for (String file : files) {
            HttpResponse<String> answer =
                    http.send(HttpRequest.newBuilder(URI.create(file)).build(), BodyHandlers.ofString());
            assertThat(answer.headers().allValues("Cache-Control")).as(file).containsExactly("no-store");
        }
    }

    @Test
    void tablesKeepWordsWholeOnALaptop() throws Exception {
        browser.load(page);
        changeCluster("view.stores.forEach(store => store.version = '0.4.0-' + 'f'.repeat(40))");
        browser.awaitText("ffffffff");

        picture("cluster-laptop", 1000, false);

        assertThat(strings("""
                [...document.querySelectorAll('.cards th, .cards .state')].flatMap(cell =>
                  [...cell.textContent.matchAll(/[a-z]+/gi)].filter(word => {
                    const range = new Range();
                    range.setStart(cell.firstChild, word.index);
                    range.setEnd(cell.firstChild, word.index + word[0].length);
                    return range.getClientRects().length > 1;
                  }).map(word => word[0]))""")).as("split words").isEmpty();
    }

    @Test
    void theMenuStaysInViewAfterAChangeOfThePage() {
        browser.load(page + "#/events");
        browser.awaitText("Reason");

        browser.eval("document.getElementById('main').style.minHeight = '300vh'; location.hash = '#/cluster'");
        browser.awaitTrue("document.querySelectorAll('.leads').length > 0");

        assertThat(browser.eval("scrollY").asInt()).isZero();
    }

    @Test
    void locksThatAreHeldAreListedByPrefix() throws Exception {
        post("/v1/locks/job/1", "{\"owner\":\"worker-1\",\"ttl\":\"1h\"}", "application/json");
        post("/v1/locks/other", "{\"owner\":\"worker-2\",\"ttl\":\"1h\"}", "application/json");

        browser.load(page + "#/locks/");
        browser.awaitText("worker-2");
        browser.type("lock", "job/");
        browser.press("Enter", ENTER);
        browser.awaitTrue("document.querySelectorAll('#locks tbody tr').length === 1");
        assertThat(texts("#locks td")).startsWith("job/1", "worker-1").contains("60m");
        picture("locks-phone", PHONE, false);

        browser.click("Release…");
        browser.awaitText("worker-1 holds it, and may keep working");
        store().send("DELETE", "/v1/locks/job/1?owner=worker-1", "").is(204);
        JsonNode next = store().post("/v1/locks/job/1", "{\"owner\":\"worker-1\",\"ttl\":\"1h\"}");
        browser.click("Release it");
        browser.awaitText("had ended already.");
        store().send("GET", "/v1/locks/job/1", "").is(200);

        browser.awaitTrue("document.querySelector('td[data-label=\"Fencing token\"]').textContent === '"
                + next.path("fencing_token") + "'");
        browser.click("Release…");
        browser.click("Release it");
        browser.awaitText("worker-1 no longer holds job/1.");
        browser.awaitText("No lock that begins with job/ is held");
        browser.click("Events");
        browser.type("search", "release the lock job/");
        browser.awaitText("release the lock job/1, held by worker-1");
        assertThat(texts("#events td[data-label=Event]")).containsExactly("lock released by force");
        browser.load(page + "#/locks/free");
        browser.awaitText("No lock that begins with free is held");
    }

    @Test
    void lastBackupIsShown() throws Exception {
        browser.load(page);
        browser.awaitText("No backup is recorded");

        URI backup = URI.create(cluster.stores().getFirst().ports().url() + "/v1/backup");
        http.send(HttpRequest.newBuilder(backup).build(), BodyHandlers.discarding());
        browser.awaitText("Last backup: ");
    }

    @Test
    void keyspacesAreListedWithTheirLimits() throws Exception {
        URI team = URI.create(cluster.stores().getFirst().ports().url()
                + "/v1/keyspaces/team-a?quota_bytes=1048576&requests_per_s=500&retention=0");
        HttpRequest create =
                HttpRequest.newBuilder(team).PUT(BodyPublishers.noBody()).build();
        assertThat(http.send(create, BodyHandlers.ofString()).statusCode()).isEqualTo(200);

        browser.load(page + "#/keyspaces");
        browser.awaitText("1.0 MiB, 0 % used");
        assertThat(texts("#keyspaces td"))
                .contains("default", "none", "team-a", "500 at each store", "all history", "ready");
        browser.awaitText(", without /v1/kv");
        assertThat(texts("nav [aria-current]")).containsExactly("Keyspaces");
        store().send("PUT", "/v1/keyspaces/throttled?requests_per_s=1", "").is(200);
        browser.eval("(order => { order.value = 'Refused requests'; order.onchange(); })"
                + "(document.getElementById('order'))");
        cluster.await("the refused requests to be shown", () -> {
            IntStream.range(0, 20).forEach(_ -> store().send("GET", "/v1/keyspaces/throttled/kv/a", ""));
            return texts("#keyspaces .problems").toString().contains("refuse requests: throttled.");
        });
        assertThat(texts("#keyspaces td[data-label=Keyspace]")).startsWith("throttled");
        picture("keyspaces", WIDE, false);
        picture("keyspaces-phone", PHONE, true);
    }

    /** The answer of a coordinator is replaced in the page: no load can be caused to order. */
    @Test
    void clusterShowsLoadAndSilentCoordinators() {
        browser.load(page);
        browser.awaitText("follows; press it");
        changeCluster("view.stores[0].load = {reads_per_s: 12.5, writes_per_s: 3, failed_per_s: 0.25, p99_ms: 5};"
                + " view.coordinators = [{name: 'c-1', http_address: 'a:1', leader: false, phase: 'down'},"
                + " {name: 'c-2', http_address: 'a:2', leader: false, phase: 'serving'}]");
        browser.awaitText("12.5 reads, 3 writes, 0.3 failed");
        assertThat(texts("td[data-label='Latency (p99)']")).containsExactly("5 ms");
        assertThat(texts("td[data-label='Role']")).containsExactly("does not respond", "follower");

        changeCluster("for (const store of view.stores) { delete store.load; delete store.alarms; }"
                + " delete view.coordinators; delete view.problems; view.source = 'another coordinator'");
        browser.awaitText("seen by another coordinator");
        assertThat(texts("td[data-label='Requests a second']")).containsExactly("");
    }

    @Test
    void aSilentConnectionEndsTheClaimOfHealthUntilAnotherOneResponds() throws Exception {
        try (SilentRelay relay = new SilentRelay(URI.create(page).getPort())) {
            browser.load(relay.url() + "/#/live");
            browser.awaitText("Another failure loses the quorum.");

            relay.setSilent(true);
            browser.awaitText("Not current: no response came in time.");
            assertThat(texts("#health")).containsExactly("no response");
            assertThat(texts("#summary")).containsExactly("It is not known whether the cluster serves.");
            assertThat(texts(".process.serving")).isEmpty();

            relay.setSilent(false);
            browser.awaitText("Another failure loses the quorum.");
        }
    }

    @Test
    void theEventsOfANewClusterAtTheSameAddressReplaceTheOldOnes() throws Exception {
        try (SilentRelay relay = new SilentRelay(URI.create(page).getPort());
                LocalCluster next = LocalCluster.start("dashboard-next", new ClusterSize(1, 1, 1))) {
            browser.load(relay.url() + "/#/events");
            browser.awaitText("2 shards, replication factor 1");

            relay.redirect(next.coordinators().getFirst().ports().http());

            browser.awaitText("1 shards, replication factor 1");
            assertThat(texts("#events td[data-label=Event]")).containsOnlyOnce("cluster formed");
        }
    }

    /** A press that opens a context menu may have no {@code pointerup}. */
    @Test
    void aPressWithoutAnEndDoesNotFreezeThePage() {
        browser.load(page);
        browser.awaitText("follows; press it");

        browser.eval("document.body.dispatchEvent(new PointerEvent('pointerdown', {button: 2}))");
        changeCluster("view.source = 'another coordinator'");

        browser.awaitText("seen by another coordinator");
    }

    @Test
    void theRecoverablePeriodIsShownAndMarkedWhenItIsOld() {
        browser.load(page);
        browser.awaitTrue("document.querySelector('#archive')?.hidden");

        changeCluster("view.archive = {enabled: true, from_ms: 1000, to_ms: 2000, gaps: 2}");

        browser.awaitText("Continuous backup can recover from");
        assertThat(texts("#archive .down")).singleElement().asString().endsWith(", with 2 gaps.");
    }

    @Test
    void theLivePageShowsFaultToleranceDiskUseAndProgress() throws Exception {
        browser.load(page + "#/live");
        browser.awaitText("Another failure loses the quorum.");
        browser.awaitTrue("/^Disk .+ of .+iB$/.test(document.querySelector('.disk').textContent)");

        changeCluster("view.health = 'degraded'; view.problems = ['store-0 is stopping'];"
                + " view.summary = {text: 'Rolling out 1.2.0: 1 of 3 stores.', progressing: true};"
                + " view.timeline.samples = [{at_ms: view.timeline.to_ms, p99_ms: 10000}]");
        browser.awaitText("Rolling out 1.2.0: 1 of 3 stores.");
        picture("live-progressing", WIDE, false);

        assertThat(texts("#health")).containsExactly("progressing");
        assertThat(texts(".problems.progressing li")).containsExactly("store-0 is stopping");
        browser.awaitTrue("[...document.querySelectorAll('.row > span')]"
                + ".some(label => label.textContent === 'max 10,000 ms' && label.scrollWidth <= label.clientWidth)");
    }

    @Test
    void theLivePageTellsAPlannedStopFromACrash() throws Exception {
        ServerProcess store = cluster.stores().getFirst();
        browser.load(page + "#/live");
        browser.awaitTrue("document.querySelectorAll('.process.serving').length === 2");

        store.terminate();
        browser.awaitTrue("!!document.querySelector('.process.stopped')?.textContent.includes('planned stop')");
        store.start();
        browser.awaitTrue("document.querySelectorAll('.process.serving').length === 2");
        assertThat(texts("td[data-label=Event]")).contains("stopped").doesNotContain("crashed");

        store.kill();
        browser.awaitText("no stop was announced");
        store.start();
        browser.awaitText("was killed, crashed or lost power");
        browser.awaitTrue("document.querySelectorAll('.process.serving').length === 2");
        assertThat(texts(".row.lane > span:first-child")).containsExactly("store-0", "coordinator-0");
        // The count follows the event, with the next point of the timeline.
        browser.awaitTrue("[...document.querySelectorAll('.row.marks')]"
                + ".some(row => row.textContent.startsWith('Restarts') && row.textContent.endsWith('2 in all'))");
        picture("live", WIDE, false);
        picture("live-dark", WIDE, true);
        picture("live-phone", PHONE, true);
        cluster.awaitLeaders();
    }

    @Test
    void anOrderIsGivenByKeyboardOnceItsEffectIsConfirmed() throws Exception {
        browser.load(page);
        browser.awaitTrue("!!document.getElementById('Drain-store-0')");
        browser.eval("document.getElementById('Drain-store-0').focus()");
        browser.press("Enter", ENTER);
        browser.awaitText("this store keeps what it leads");
        picture("order", PHONE, false);
        assertThat(browser.eval("document.activeElement.textContent").asText()).isEqualTo("Cancel");
        browser.press("Enter", ENTER);
        browser.awaitTrue("!document.getElementById('question').open");

        browser.click("Drain…");
        browser.click("Drain store-0");
        browser.awaitText("ordered. The events show its progress.");
        browser.awaitText("store-0 cannot be drained");
        browser.click("Undrain…");
        browser.click("Undrain store-0");
        browser.awaitTrue("document.querySelector('td[data-label=State]').textContent === 'serving'");
        browser.click("Events");
        browser.awaitText("store registered");
        picture("events", WIDE, false);
        picture("events-phone", PHONE, false);
    }

    @Test
    void anOrderDoesNotEndADecommissionThatBeganDuringItsQuestion() {
        browser.load(page);
        browser.click("Drain…");
        changeCluster("view.stores[0].intent = 'decommission'");
        browser.awaitText("decommissioning");

        browser.click("Drain store-0");

        browser.awaitText("not done. Somebody has decommissioned store-0 meanwhile.");
        assertThat(requests("/drain")).isEmpty();
    }

    @Test
    void picturesForTheEye() throws Exception {
        put("app/db/url", "postgres://db");
        put("app/flags", "{\n  \"dark\": true\n}", "application/json");
        browser.load(page);
        browser.awaitTrue("document.querySelectorAll('.leads').length === 3");
        picture("cluster", WIDE, false);
        picture("cluster-dark", WIDE, true);
        picture("cluster-phone", PHONE, true);
        browser.load(page + "#/keys/app%2F");
        browser.awaitText("flags");
        picture("keys", WIDE, false);
        picture("keys-phone", PHONE, false);
        browser.load(page + "#/key/app%2Fflags");
        browser.awaitText("application/json");
        picture("value", WIDE, true);
        browser.click("Edit");
        picture("edit-phone", PHONE, false);
    }

    @Test
    void theLocksOfAKeyspaceAreShownAndReleasedThere() {
        String team = "/v1/keyspaces/locked";
        store().send("PUT", team, "").is(200);
        store().post(team + "/locks/d%C3%A9ploy", "{\"owner\":\"job-1\",\"ttl\":\"10m\"}");

        browser.load(page + "?keyspace=locked#/locks/");
        browser.awaitText("job-1");
        browser.click("Release…");
        browser.click("Release it");

        browser.awaitText("No lock is held in locked.");
        browser.click("Events");
        browser.awaitText("in keyspace \"locked\", release the lock");
    }
}
