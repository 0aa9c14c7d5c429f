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

import dev.ashlar.access.filter.KeyspacePath;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.api.AccessRoute;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Every route of the store stands in the rules of the access filter. One that does not is served to administrators alone, which
 * is safe but hardly meant: whoever adds a route decides here what it needs. Resources are administrative calls, and
 * need no row. Every route that clients call stands in the OpenAPI document; that the document and the processes agree is seen in the acceptance tests.
 */
@QuarkusTest
@QuarkusTestResource(OneStoreCluster.class)
class RoutesHaveRulesTest {
    /** What the framework serves, and the routes for every path. */
    private static final List<String> OF_THE_FRAMEWORK = List.of("/q/", "/*");

    @Inject
    Router router;

    @Test
    void everyRouteOfTheServerHasARule() {
        Set<String> resources = resources();
        List<String> missing = paths().stream()
                .filter(path -> !resources.contains(template(path)))
                .filter(path -> !hasRule(KeyspacePath.plain(path.replaceAll(":(\\w+)", "x"))))
                .toList();
        assertThat(missing).as("routes without a rule in AccessRoute").isEmpty();
        assertThat(router.getRoutes()).as("the routes were found").anyMatch(route -> "/v1/kv".equals(route.getPath()));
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
    void everyRouteStandsInTheDocument() throws IOException {
        JsonNode document = document();
        Set<String> documented = new TreeSet<>();
        document.path("paths").fieldNames().forEachRemaining(documented::add);
        Set<String> served = new TreeSet<>();
        paths().forEach(path -> served.add(template(path)));
        AccessRoute.RULES.rows().forEach(row -> served.add(row.template()));
        served.removeIf(path -> path.startsWith("/internal/"));
        // No route has the path of a key. The history is served in one keyspace only, which has it at /v1/history too.
        served.add("/v1/keyspaces/{name}/kv/{key}");
        served.remove("/v1/keyspaces/{name}/history");
        // Without a keyspace, these paths only say where leases are.
        served.removeIf(path -> path.startsWith("/v1/leases"));
        assertThat(documented).containsExactlyInAnyOrderElementsOf(served);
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

    private static boolean hasRule(String path) {
        return AccessRoute.RULES.rows().stream().anyMatch(row -> row.covers(path));
    }

    private static String join(String base, String path) {
        return base.replaceFirst("/$", "") + (path.startsWith("/") ? path : "/" + path);
    }
}
