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
    private static final String STORE = "gitops/overlays/current/store";
    private static final String VERSION = "gitops/overlays/rolling/store/version.yaml";
    private static final List<String> FILES = List.of(
            VERSION,
            "gitops/overlays/rolling/store/replicas.yaml",
            "gitops/environments/partitioned/store/rollout.yaml",
            "gitops/environments/partitioned/store/kustomization.yaml",
            "gitops/overlays/current/store/kustomization.yaml",
            "gitops/overlays/current/coordinator/kustomization.yaml",
            "gitops/parameters/parameters.yaml");

    private Installation user;

    @BeforeEach
    void install(@TempDir Path directory) throws Exception {
        user = Installation.create(directory);
    }

    static Stream<Named<UnaryOperator<String>>> edits() {
        return Stream.of(
                Named.of("byte order mark and CRLF", text -> "\uFEFF" + text.replace("\n", "\r\n")),
                Named.of("quotes and comments", text -> text.replaceAll("(image|environment): (\\S+)", "$1:   \"$2\"")
                        .replaceAll("- (\\.\\./\\S+)", "- '$1'")
                        .replace("\n", " # was replicas: 9, image: a/store:9, - ../../old/store\n")),
                Named.of("other indentation, flow style, no final newline", text -> text.replaceAll(
                                "resources:\n  - (\\S+)", "resources: [$1]")
                        .replaceAll("- name: store\n +image: (\\S+)", "- {name: store, image: '$1'}")
                        .replaceAll("(?m)^  (replicas|registry|repoURL|revision|environment):", "     $1 :")
                        .stripTrailing()));
    }

    @ParameterizedTest
    @MethodSource("edits")
    void commandsChangeTheValuesAndNothingElse(UnaryOperator<String> edit) throws Exception {
        for (String file : FILES) {
            Files.writeString(user.file(file), edit.apply(Files.readString(user.file(file))));
        }
        user.push();
        String before = Files.readString(user.file(VERSION));

        user.run("bin/rollout scale 5 && bin/rollout switch partitioned");
        user.run("bin/rollout release 2.0.0 && bin/rollout promote");

        assertThat(user.running(STORE)).isEqualTo("2.0.0 x5 partition 3");
        assertThat(Files.readString(user.file(VERSION)).stripTrailing())
                .isEqualTo(before.replace("0.1.0", "2.0.0").stripTrailing());
    }

    @Test
    void sidecarKeepsItsImageAndADigestGoesWithTheOldVersion() throws Exception {
        user.replace(VERSION, "store:0.1.0", "store:0.1.0@sha256:" + "0".repeat(64));
        user.append(VERSION, "        - {name: proxy, image: 'envoy:1.30'}\n");
        user.push();

        user.run("bin/rollout release 2.0.0");

        assertThat(user.file(VERSION)).content().contains("ashlar/store:2.0.0\n", "'envoy:1.30'");
    }

    @Test
    void valueThatCannotBeFoundIsRefused() throws Exception {
        user.replace(VERSION, "image: ", "image: >-\n            ");
        user.push();

        assertThat(user.refused("bin/rollout release 2.0.0")).contains(VERSION, "exactly one 'image'");
    }
}
