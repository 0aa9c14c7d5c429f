package dev.ashlar.acceptance.commits;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;

import static org.assertj.core.api.Assertions.assertThat;

/** The Kubernetes objects that kustomize or Helm renders. */
public record Rendering(List<JsonNode> objects) {
    private static final ObjectMapper YAML = new ObjectMapper(new YAMLFactory());

    /** A rendering is over in less than a second, and Go's garbage collector would take a quarter of that. */
    static final Map<String, String> GO_RUNTIME = Map.of("GOGC", "off", "GOMAXPROCS", "1");

    public static Rendering kustomize(Path overlay) throws Exception {
        Programs.require("kubectl");
        return of(List.of("kubectl", "kustomize", overlay.toString()));
    }

    /** Runs a program that prints manifests. */
    public static Rendering of(List<String> command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(GO_RUNTIME);
        Process process = builder.start();
        byte[] printed = process.getInputStream().readAllBytes();
        String errors = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(errors).isZero();
        return new Rendering(YAML.readerFor(JsonNode.class).<JsonNode>readValues(printed).readAll().stream()
                .filter(JsonNode::isObject)
                .toList());
    }

    /** The one object of a kind, such as {@code Job}, or with an id, such as {@code StatefulSet/store}. */
    public JsonNode only(String kindOrId) {
        List<JsonNode> found = objects.stream()
                .filter(object -> id(object).equals(kindOrId) || id(object).startsWith(kindOrId + "/"))
                .toList();
        assertThat(found).as(kindOrId).hasSize(1);
        return found.getFirst();
    }

    public static String id(JsonNode object) {
        return object.path("kind").asText() + "/" + object.at("/metadata/name").asText();
    }

    /** The environment variables of the first container of a StatefulSet, Job or CronJob. */
    public static Map<String, String> variables(JsonNode workload) {
        Map<String, String> variables = new TreeMap<>();
        workload.findValue("containers")
                .at("/0/env")
                .forEach(variable -> variables.put(
                        variable.path("name").asText(), variable.path("value").asText()));
        return variables;
    }
}
