package dev.ashlar.acceptance.manifests;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Properties of the base manifests that the code relies on. */
class BaseManifestsTest {
    /** The default of {@code ASHLAR_STOP_TIMEOUT_MS}, in seconds. */
    private static final int STOP_TIMEOUT_S = 540;

    /** Time for the pause before the stop, the transfer of leaderships, and requests in flight, in seconds. */
    private static final int HAND_OVER_S = 30;

    private final ObjectMapper yaml = new ObjectMapper(new YAMLFactory());

    /**
     * The grace period covers the whole stop: Kubernetes kills a process that still waits or transfers leaderships when
     * the period is over.
     */
    @Test
    void gracePeriodCoversWholeStop() throws IOException {
        for (String set : List.of("store", "coordinator")) {
            JsonNode pod = read(set + "/statefulset.yaml").getFirst().at("/spec/template/spec");
            assertThat(pod.path("terminationGracePeriodSeconds").asInt())
                    .as(set)
                    .isGreaterThanOrEqualTo(STOP_TIMEOUT_S + HAND_OVER_S);
        }
    }

    /** Regression: the coordinators' pods had a token for the API server, which they never use. */
    @Test
    void onlyStoresMayAskTheApiServer() throws IOException {
        assertThat(read("store/access.yaml"))
                .extracting(BaseManifestsTest::kind)
                .contains("Role");
        assertThat(read("coordinator/access.yaml"))
                .extracting(BaseManifestsTest::kind)
                .containsExactly("ServiceAccount");
        assertThat(read("coordinator/statefulset.yaml")
                        .getFirst()
                        .at("/spec/template/spec/automountServiceAccountToken")
                        .asBoolean(true))
                .isFalse();
    }

    private static String kind(JsonNode document) {
        return document.path("kind").asText();
    }

    private List<JsonNode> read(String file) throws IOException {
        List<JsonNode> documents = new ArrayList<>();
        try (MappingIterator<JsonNode> all = yaml.readerFor(JsonNode.class)
                .readValues(ManifestDriftTest.repositoryRoot()
                        .resolve("gitops/base")
                        .resolve(file)
                        .toFile())) {
            all.forEachRemaining(documents::add);
        }
        return documents;
    }
}
