package dev.ashlar.acceptance.commits;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The rollout commands read and change YAML files in the forms in which people and editors save them. */
class EditedFilesTest {
    private static final String LIST = "gitops/overlays/production/kustomization.yaml";
    private static final List<String> FILES = List.of(LIST, "gitops/overlays/production/bootstrap/kustomization.yaml");

    private Installation user;

    @BeforeEach
    void install(@TempDir Path directory) throws Exception {
        user = Installation.withOverlay(directory, "production");
    }

    static Stream<Named<UnaryOperator<String>>> edits() {
        return Stream.of(
                Named.of("byte order mark and CRLF", text -> "\uFEFF" + text.replace("\n", "\r\n")),
                Named.of("quotes and comments", text -> text.replaceAll("(name|newName): ([^ ,}]+)", "$1:   \"$2\"")
                        .replaceAll("- (\\.\\./\\S+)", "- '$1'")
                        .replace("\n", " # was count: 9, newTag: 9, - ../../production/stop\n")),
                Named.of("other indentation, flow style, no final newline", text -> text.replaceAll(
                                "resources:\n  - (\\S+)", "resources: [$1]")
                        .replaceAll("(?m)^  - \\{name: store, (.*)}", "  -   $1\n      name: store")
                        .replace("namespace:", "namespace :")
                        .stripTrailing()));
    }

    @ParameterizedTest
    @MethodSource("edits")
    void commandsChangeTheValuesAndNothingElse(UnaryOperator<String> edit) throws Exception {
        for (String file : FILES) {
            Files.writeString(user.file(file), edit.apply(Files.readString(user.file(file))));
        }
        user.push();

        user.run("bin/rollout switch partitioned");
        String before = Files.readString(user.file(LIST));

        user.run("bin/rollout scale 5 && bin/rollout release 2.0.0 && bin/rollout promote");

        assertThat(user.stores()).isEqualTo("2.0.0 x5 partition 3");
        assertThat(Files.readString(user.file(LIST)).stripTrailing())
                .isEqualTo(before.replaceFirst("0\\.1\\.0", "2.0.0")
                        .replaceFirst("count: 3", "count: 5")
                        .stripTrailing());
    }

    @Test
    void sidecarKeepsItsImageAndADigestGoesWithTheOldVersion() throws Exception {
        user.replace(LIST, "store, newTag: '0.1.0", "store, newTag: '0.1.0@sha256:" + "0".repeat(64));
        user.replace(LIST, "images:", "images:\n  - {name: envoy, newTag: '1.30'}");
        user.push();

        user.run("bin/rollout release 2.0.0");

        assertThat(user.file(LIST)).content().contains("store, newTag: '2.0.0'}", "envoy, newTag: '1.30'}");
    }

    @Test
    void valueThatCannotBeFoundIsRefused() throws Exception {
        user.replace(
                LIST,
                "{name: ashlar/store, newName: registry.example/ashlar/store, newTag: '0.1.0'}",
                "name: ashlar/store\n    newName: registry.example/ashlar/store\n    newTag: >-\n      0.1.0");
        user.push();

        assertThat(user.refused("bin/rollout release 2.0.0")).contains(LIST, "needs newName and newTag");
    }
}
