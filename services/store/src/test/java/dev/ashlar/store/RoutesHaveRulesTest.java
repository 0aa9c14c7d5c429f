package dev.ashlar.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import jakarta.inject.Inject;
import jakarta.ws.rs.HttpMethod;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import org.junit.jupiter.api.Test;

import dev.ashlar.access.call.CallPath;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.access.filter.KeyspacePath;
import dev.ashlar.common.error.ErrorCode;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Every route of the store has a row in {@link HttpCall}, and every row has a route. {@code HttpCallTest} compares the rows with
 * the OpenAPI document, and the acceptance tests compare the document with running processes.
 */
@QuarkusTest
@QuarkusTestResource(OneStoreCluster.class)
class RoutesHaveRulesTest {
    /** What the framework serves, and the routes for every path. */
    private static final List<String> OF_THE_FRAMEWORK = List.of("/q/", "/*");

    @Inject
    Router router;

    @Test
    void theRoutesAreThoseOfTheTable() {
        Set<String> served = new TreeSet<>();
        paths().forEach(path -> served.add(KeyspacePath.plain(template(path))));
        // Keys, ttls and locks are found by the prefix of the raw path, so their routes have no path.
        served.add(HttpCall.GET_KEY.path());
        served.add(HttpCall.RENEW_TTL.path());
        served.add(HttpCall.GET_LOCK.path());
        served.removeIf(path -> path.startsWith("/internal/"));

        assertThat(served)
                .containsExactlyInAnyOrderElementsOf(CallPath.all().stream()
                        .map(CallPath::template)
                        .filter(path -> !path.startsWith("/internal/"))
                        .toList());
    }

    /** The framework alone would refuse other methods without {@code Allow}, and other media types with an empty 406. */
    @Test
    void everyResourceDeclaresItsPaths() {
        assertThat(resources()).contains("/v1/cluster", "/v1/keyspaces/{name}");
        assertThat(paths().stream().map(RoutesHaveRulesTest::template))
                .as("paths that were passed to Resources.allow")
                .containsAll(resources());
    }

    private static Set<String> resources() {
        Set<String> paths = new TreeSet<>();
        for (var type : new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .importPackages("dev.ashlar.store")) {
            if (!type.isAnnotatedWith(jakarta.ws.rs.Path.class)) {
                continue;
            }
            String base = type.getAnnotationOfType(jakarta.ws.rs.Path.class).value();
            type.getMethods().stream()
                    .filter(method -> method.isMetaAnnotatedWith(HttpMethod.class))
                    .map(method -> method.tryGetAnnotationOfType(jakarta.ws.rs.Path.class)
                            .map(own -> join(base, own.value()))
                            .orElse(base))
                    .forEach(paths::add);
        }
        return paths;
    }

    private static String template(String route) {
        return route.replaceAll(":(\\w+)", "{$1}");
    }

    @Test
    void everyCodeStandsInTheDocument() throws IOException {
        JsonNode components = document().path("components");
        List<String> codes = new ArrayList<>();
        components
                .path("schemas")
                .path("Problem")
                .path("properties")
                .path("code")
                .path("enum")
                .forEach(code -> codes.add(code.asText()));
        assertThat(codes)
                .containsExactlyInAnyOrderElementsOf(
                        Arrays.stream(ErrorCode.values()).map(ErrorCode::code).toList());
        List<String> wrong = new ArrayList<>();
        document()
                .path("paths")
                .forEach(path ->
                        path.forEach(call -> call.path("responses").properties().forEach(response -> {
                            String reference = response.getValue().path("$ref").asText();
                            String described = components
                                    .path("responses")
                                    .path(reference.substring(reference.lastIndexOf('/') + 1))
                                    .path("description")
                                    .asText();
                            int status = Integer.parseInt(response.getKey());
                            for (ErrorCode code : ErrorCode.values()) {
                                if (!described.isEmpty()
                                        && status >= 400
                                        && described.matches(".*\\b" + code.code() + "\\b.*")
                                                != (code.status() == status)) {
                                    wrong.add(reference + " for " + status + " and " + code.code());
                                }
                            }
                        })));
        assertThat(wrong).isEmpty();
    }

    private static JsonNode document() throws IOException {
        return new YAMLMapper()
                .readTree(Path.of("../../docs/openapi/store.yaml").toFile());
    }

    /** The paths of all routes but those of the framework. */
    private List<String> paths() {
        return router.getRoutes().stream()
                .map(Route::getPath)
                .filter(path -> path != null && OF_THE_FRAMEWORK.stream().noneMatch(path::startsWith))
                // The resources of the framework, whose paths the other test looks at.
                .filter(path -> !path.equals("/"))
                .toList();
    }

    private static String join(String base, String path) {
        return base.replaceFirst("/$", "") + (path.startsWith("/") ? path : "/" + path);
    }
}
