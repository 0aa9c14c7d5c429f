package dev.ashlar.acceptance.api;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

/** Coverage of the calls that docs/openapi documents. */
final class DocumentedCalls {
    private static final Path DOCUMENTS = Path.of("../../../docs/openapi");
    /** Fields of a path in the document that are calls; the others are parameters and descriptions. */
    private static final Set<String> METHODS =
            Set.of("get", "put", "post", "delete", "options", "head", "patch", "trace");

    private DocumentedCalls() {}

    /**
     * The documented calls that a test has not made.
     *
     * @param service service of the document
     * @param asked calls that were made: method, space, and path with or without a query
     * @return the missing calls in the same form, with paths as in the document
     */
    static List<String> missing(String service, Collection<String> asked) throws IOException {
        JsonNode document =
                new YAMLMapper().readTree(DOCUMENTS.resolve(service + ".yaml").toFile());
        List<String> missing = new ArrayList<>();
        document.path("paths")
                .properties()
                .forEach(path -> path.getValue().fieldNames().forEachRemaining(method -> {
                    String verb = method.toUpperCase(Locale.ROOT) + " ";
                    Pattern call = Pattern.compile(verb
                            + path.getKey()
                                    .replace("/keyspaces/{name}", "/keyspaces/[^/]+")
                                    .replaceAll("\\{\\w+}", ".+")
                            + "(\\?.*)?");
                    if (METHODS.contains(method)
                            && asked.stream()
                                    .noneMatch(each -> call.matcher(each).matches())) {
                        missing.add(verb + path.getKey());
                    }
                }));
        return missing;
    }
}
