package dev.ashlar.coordinator.rollout;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.node.kubernetes.KubernetesApi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The requests that an API server on the loopback receives. */
class StatefulSetsTest {
    private static final String SET = """
            {"metadata": {"resourceVersion": "%d", "managedFields": [
              {"manager": "helm"}, {"manager": "ashlar-rollout", "fieldsV1": {"f:spec": {}}}]}}""";

    private final Vertx vertx = Vertx.vertx();
    private final ObjectMapper json = new ObjectMapper();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final Plan plan = Plan.lowered(RolloutStatus.of(Map.of()), 2);
    private volatile int status = 200;
    private StatefulSets sets;

    @BeforeEach
    void listen(@TempDir Path account) throws Exception {
        Files.writeString(account.resolve("namespace"), "n");
        HttpServer server = vertx.createHttpServer()
                .requestHandler(request -> request.bodyHandler(body -> {
                    requests.add(request.method() + " " + request.path() + " " + body);
                    request.response().setStatusCode(status).end(SET.formatted(8));
                }))
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .get();
        Map<String, String> environment =
                Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT", "" + server.actualPort());
        sets = new StatefulSets(new KubernetesApi(vertx, environment, account), json);
    }

    @AfterEach
    void close() {
        var unused = vertx.close();
    }

    @Test
    void patchCarriesTheVersionThatWasReadAndLeavesThePartitionUnowned() throws Exception {
        sets.write(json.readTree(SET.formatted(7)), plan, "");

        assertThat(requests.get(0)).contains("\"resourceVersion\":\"7\"", "\"partition\":2");
        assertThat(requests.get(1)).contains("\"resourceVersion\":\"8\"", "\"managedFields\":[{\"manager\":\"helm\"}]");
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

        JsonNode patch = json.readTree(requests.getFirst().split(" ", 3)[2]);
        assertThat(patch.findPath("status.ashlar.dev/completed").asText()).isEqualTo(patched);
    }

    @Test
    void outdatedPatchIsNotRepeated() {
        status = 409;

        assertThatThrownBy(() -> sets.write(json.readTree(SET.formatted(7)), plan, ""))
                .isInstanceOf(StatefulSets.Conflict.class);
        assertThat(requests).hasSize(1);
    }

    @Test
    void deletionCarriesTheUidAndKeepsTheGracePeriod() throws Exception {
        sets.delete(new Pod(2, "u", "", "ready", 0, "", "", Map.of()));

        assertThat(requests)
                .containsExactly("DELETE /api/v1/namespaces/n/pods/store-2 {\"preconditions\":{\"uid\":\"u\"}}");
    }
}
