package dev.ashlar.acceptance.commits;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;

import dev.ashlar.acceptance.commits.Programs.Ended;

import static dev.ashlar.acceptance.commits.Programs.ROOT;
import static dev.ashlar.acceptance.commits.Programs.ok;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A user's clone with a remote, in which the commands run without a cluster and without a registry.
 *
 * @param overlay the variable {@code OVERLAY} of every command; may be empty
 */
record Installation(Path folder, String overlay) {
    Installation(Path folder) {
        this(folder, "");
    }

    /** A new repository in which one of the four overlays is filled in, with the version 0.1.0. */
    static Installation withOverlay(Path directory, String name) throws Exception {
        Installation made = new Installation(create(directory).folder, "gitops/overlays/" + name);
        made.given("TAG=0.1.0 gitops/production/make-overlay " + made.overlay
                + " registry.example --trial && git commit -q -a -m Install && git push -q origin main");
        return made;
    }

    /** A new repository with the manifests and scripts of this checkout. */
    static Installation create(Path directory) throws Exception {
        Programs.require("kubectl");
        Installation made = new Installation(directory.resolve("clone"));
        Snapshots.setUp(directory, "installation", () -> {
            made.init();
            Programs.copy(ROOT.resolve("gitops"), made.file("gitops"));
            Programs.copy(ROOT.resolve("bin"), made.file("bin"));
            made.push();
            made.pack();
        });
        return made;
    }

    /** Creates the empty clone, and its remote {@code origin.git} beside it. */
    void init() throws Exception {
        ok(folder.getParent(), "git", "init", "-q", "--template=", "-b", "main", "clone");
        ok(folder.getParent(), "git", "init", "-q", "--template=", "-b", "main", "--bare", "origin.git");
        Programs.identify(folder);
        git("remote", "add", "origin", "../origin.git");
        // Otherwise each commit, fetch and push starts one more process.
        git("config", "maintenance.auto", "false");
        git("-C", "../origin.git", "config", "receive.autogc", "false");
    }

    /** One pack is copied faster than hundreds of loose objects. */
    void pack() throws Exception {
        git("repack", "-adq");
        git("-C", "../origin.git", "repack", "-adq");
    }

    /**
     * Runs a command line that only prepares a test. A later test that gives the same line after the same commit gets a
     * copy of the result.
     */
    void given(String line) throws Exception {
        assertThat(git("status", "--porcelain"))
                .as("changes that a copy would lose")
                .isEmpty();
        Snapshots.setUp(folder.getParent(), git("rev-parse", "HEAD") + " " + line, () -> run(line));
    }

    Path file(String path) {
        return folder.resolve(path);
    }

    void replace(String path, String old, String text) throws IOException {
        Programs.replace(file(path), old, text);
    }

    void append(String path, String text) throws IOException {
        Files.writeString(file(path), Files.readString(file(path)) + text);
    }

    String git(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("git"));
        command.addAll(List.of(arguments));
        return ok(folder, command.toArray(String[]::new));
    }

    /** Commits all changes and pushes. */
    void push() throws Exception {
        git("add", "-A");
        git("commit", "-q", "--allow-empty", "-m", "Edit");
        git("push", "-q", "origin", "HEAD:main");
    }

    /** Runs a command line such as {@code SERVICE=coordinator bin/rollout promote}, which must succeed. */
    String run(String line) throws Exception {
        Ended ended = attempt(line);
        assertThat(ended.code()).as("%s: %s", line, ended.text()).isZero();
        return ended.text();
    }

    /** Runs a command line that must fail without a change, and returns what it says. */
    String refused(String line) throws Exception {
        String before = git("rev-parse", "HEAD") + git("status", "--porcelain");
        Ended ended = attempt(line);
        assertThat(ended.code()).as("%s: %s", line, ended.text()).isEqualTo(1);
        assertThat(git("rev-parse", "HEAD") + git("status", "--porcelain")).isEqualTo(before);
        return ended.text();
    }

    private Ended attempt(String line) throws Exception {
        Map<String, String> environment = new HashMap<>(Map.of("WAIT", "0", "FORCE", "1", "KUBECTL", "false"));
        environment.put("BASH_FUNC_curl%%", "() { return 7; }"); // no registry responds
        environment.put("OVERLAY", overlay);
        environment.putAll(Rendering.GO_RUNTIME);
        return Programs.run(folder, environment, "bash", "-c", line);
    }

    /** What Argo CD would apply from an overlay, such as {@code gitops/overlays/production}. */
    Rendering render(String path) throws Exception {
        return Rendering.kustomize(file(path));
    }

    /** The stores of this installation's overlay. */
    String stores() throws Exception {
        return running(overlay, "StatefulSet/store");
    }

    /** A StatefulSet of an overlay as text, such as {@code 2.0.0 x5 partition 4}. */
    String running(String path, String id) throws Exception {
        JsonNode set = render(path).only(id);
        return "%s x%s partition %s"
                .formatted(
                        set.findValue("image").asText().replaceAll(".*:", ""),
                        set.at("/spec/replicas"),
                        set.findValue("partition"));
    }
}
