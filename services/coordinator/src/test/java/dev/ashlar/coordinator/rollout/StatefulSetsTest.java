package dev.ashlar.coordinator.rollout;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The requests that an API server on the loopback receives. */
class StatefulSetsTest {
    private static final String SET = """
            {"metadata": {"resourceVersion": "%d", "managedFields": [
              {"manager": "helm"}, {"manager": "ashlar-rollout", "fieldsV1": {"f:spec": {}}}]}}""";

    private final ObjectMapper json = new ObjectMapper();
    private final Plan plan = Plan.lowered(RolloutStatus.of(Map.of()), 2);
    private ApiServerStub server;
    private StatefulSets sets;

    @BeforeEach
    void listen(@TempDir Path account) throws Exception {
        server = new ApiServerStub(account, "127.0.0.1");
        server.object = SET.formatted(8);
        sets = new StatefulSets(server.resources);
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void patchCarriesTheVersionThatWasReadAndLeavesThePartitionUnowned() throws Exception {
        sets.write(json.readTree(SET.formatted(7)), plan, "");

        assertThat(server.requests.get(0)).contains("\"resourceVersion\":\"7\"", "\"partition\":2");
        assertThat(server.requests.get(1))
                .contains("\"resourceVersion\":\"8\"", "\"managedFields\":[{\"manager\":\"helm\"}]");
    }

    @ParameterizedTest
    @CsvSource({
        "complete,    '',                  store:2",
        "complete,    store:3 store:2,     store:2 store:3",
        "complete,    a b c d e f g h i j, store:2 a b c d e f g h i",
        "progressing, store:1,             ''",
        "rejected,    store:1,             ''"
    })
    void onlyACompleteRolloutRecordsItsImage(String phase, String before, String patched) throws Exception {
        String set = """
                {"metadata": {"resourceVersion": "7", "annotations": {"status.ashlar.dev/completed": "%s"}},
                 "spec": {"template": {"spec": {"containers": [{"name": "store", "image": "r:1/ashlar/store:2"}]}}}}""";
        Plan resting = Plan.resting(RolloutStatus.of(Map.of("status.ashlar.dev/phase", phase)));

        sets.write(json.readTree(set.formatted(before)), resting, "");

        JsonNode patch = json.readTree(server.requests.getFirst().split(" ", 3)[2]);
        assertThat(patch.findPath("status.ashlar.dev/completed").asText()).isEqualTo(patched);
    }

    @Test
    void outdatedPatchIsNotRepeated() {
        server.writeStatus = 409;

        assertThatThrownBy(() -> sets.write(json.readTree(SET.formatted(7)), plan, ""))
                .isInstanceOf(Resources.Conflict.class);
        assertThat(server.requests).hasSize(1);
    }

    /** This form of 127.0.0.1 also works on a machine without IPv6. */
    @Test
    void apiServerMayHaveAnIpv6Address(@TempDir Path account) throws Exception {
        try (ApiServerStub other = new ApiServerStub(account, "::ffff:7f00:1")) {
            assertThat(other.resources.get("/version")).isPresent();
        }
    }

    @Test
    void roleWithoutTheRecordFailsNothingAndIsAskedAgainLater() throws Exception {
        server.readStatus = 403;
        server.writeStatus = 403;
        RolloutRecord record = new RolloutRecord(server.resources);
        JsonNode set = json.readTree(SET.formatted(7));

        assertThat(record.missingFrom(set)).isEmpty();
        record.save(set, 0);
        record.save(set, 1_000);
        record.save(set, 30_000);

        assertThat(server.requests)
                .filteredOn(request -> request.startsWith("PATCH"))
                .hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"30, store-0 is missing: the newest", "200, store-0 is missing"})
    void missingPodHasTheRecentRefusalAsItsCause(long nowS, String description) throws Exception {
        server.others.put("store-0", "");
        server.others.put("events", """
                {"items": [
                  {"lastTimestamp": "1970-01-01T00:00:10Z",
                   "message": "Create Pod store-0 in StatefulSet store failed error: an older one"},
                  {"lastTimestamp": "1970-01-01T00:00:20Z",
                   "message": "create Pod store-0 in StatefulSet store failed error: the newest"},
                  {"lastTimestamp": "1970-01-01T00:00:25Z",
                   "message": "Create Pod store-01 in StatefulSet store failed error: of another pod"}]}""");

        StoreSet set = sets.withPods(json.readTree("{\"spec\": {\"replicas\": 1}}"), nowS);

        assertThat(set.pods().getFirst().describe()).isEqualTo(description);
    }

    @Test
    void roleThatCannotListEventsLeavesTheCauseEmpty() throws Exception {
        server.others.putAll(Map.of("store-0", "", "coordinator", "{}"));
        server.readStatus = 403;

        StoreSet set = sets.withPods(json.readTree("{\"spec\": {\"replicas\": 1}}"), 0);

        assertThat(set.pods()).containsExactly(Pod.missing(0));
    }

    @ParameterizedTest
    @CsvSource({"'', 109, 0", "'', 110, 1", "uid, 110, 0"})
    void controllerIsWokenEveryTenSecondsWhileAPodIsMissing(String uid, long nowS, int patches) throws Exception {
        JsonNode set = json.readTree("{\"metadata\": {\"annotations\": {\"status.ashlar.dev/woken\": \"100\"}}}");
        Pod pod = new Pod(0, uid, "", "", 0, "", false, false, "", "", Map.of());

        sets.wake(set, StatefulSets.parse(set, List.of(pod), ""), nowS);

        assertThat(server.requests).hasSize(patches);
    }

    /** The StatefulSet was created at 5. */
    @ParameterizedTest
    @CsvSource({
        "0, 4, deletionTimestamp, true",
        "0, 4, name,              false",
        "0, 6, deletionTimestamp, false",
        "3, 4, deletionTimestamp, false"
    })
    void onlyASetWithoutPodsAwaitsAnOlderPodThatStops(int owned, String created, String field, boolean awaits)
            throws Exception {
        server.object = "{\"metadata\": {\"creationTimestamp\": \"%s\", \"%s\": \"x\"}}".formatted(created, field);
        JsonNode set = json.readTree("""
                {"metadata": {"creationTimestamp": "5"}, "status": {"observedGeneration": 1, "replicas": %d}}""".formatted(owned));

        assertThat(sets.awaitsPredecessor(set, 0)).isEqualTo(awaits);
    }

    @Test
    void deletionCarriesTheUidAndKeepsTheGracePeriod() throws Exception {
        sets.delete(new Pod(2, "u", "", "ready", 0, "", false, false, "", "", Map.of()));

        assertThat(server.requests)
                .containsExactly("DELETE /api/v1/namespaces/n/pods/store-2 {\"preconditions\":{\"uid\":\"u\"}}");
    }
}
