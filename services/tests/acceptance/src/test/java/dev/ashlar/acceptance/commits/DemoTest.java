package dev.ashlar.acceptance.commits;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.acceptance.commits.Programs.Ended;

import static dev.ashlar.acceptance.commits.Programs.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

/** The demo's checks and its use of kind, against stand-ins that refuse any call that they do not know. */
class DemoTest {
    /** An image is a line of the file {@code images.known}, and its archive has its name. */
    private static final String STAND_IN = """
            #!/bin/sh
            call="${0##*/} $*"
            echo "$call" >> "$work/calls"
            case $call in
              'uname -s') echo "${SYSTEM:-Linux}" ;;
              'uname -m') echo x86_64 ;;
              'sysctl -n fs.inotify.max_user_'*) echo "${INOTIFY:-524288}" ;;
              'docker --version') echo 'Docker version 28.1.1, build 4eba377' ;;
              'docker info --format {{.MemTotal}}') echo "${MEMORY:-8589934592}" ;;
              "docker create $2") grep -qxF "$2" "$work/images.known" && echo c1 ;;
              "docker commit c1 $3") echo "$3" >> "$work/images.known" ;;
              "docker commit --change ENV A=1 c1 $5") echo "$5" >> "$work/images.known" ;;
              "docker save $2") grep -xF "$2" "$work/images.known" ;;
              'docker rm c1' | 'docker rmi registry.example/'*) ;;
              'kind version') echo "kind v${KIND_VERSION:-0.31.0} go1.25.5 linux/amd64" ;;
              'kind get clusters' | 'kind delete cluster --name ashlar-demo') ;;
              "kind create cluster --name ashlar-demo --config $6 --wait 5m")
                [ "$KUBECONFIG" = "$work/kubeconfig" ] && [ "$(grep -c 'image: kindest/node:.*@sha256:' "$6")" = 4 ] ;;
              "kind load image-archive $3") [ "$KIND_CLUSTER_NAME" = ashlar-demo ] && cat "$3" >> "$work/loaded" ;;
              "kind load image-archive --name ashlar-demo $5") cat "$5" >> "$work/loaded" ;;
              'kubectl version --client') echo 'Client Version: v1.34.3' ;;
              'kubectl version -o json') printf '"serverVersion": {\\n"gitVersion": "%s"\\n' "${SERVER:-v1.34.3}" ;;
              kubectl*comparedTo*) sed -n 's|.* apply .*/deployed/\\(.*\\)/bootstrap|\\1|p' "$work/calls" | tail -n 1 ;;
              kubectl*) [ "$KUBECONFIG" = "$work/kubeconfig" ] ;;
              mvn*image.build=true*executable-name=docker)
                printf "registry.example/ashlar/%s:$TAG\\n" store coordinator > "$work/images.known" ;;
              *) echo "unexpected call: $call" >&2; exit 64 ;;
            esac
            """;

    private static final String LIBRARY = """
            set -euo pipefail
            ENVIRONMENT=overlays/rolling
            for part in report environment gitops wait client picture automatic examples repository stage screenshots; do
              . services/tests/e2e/lib/$part.sh
            done
            """;

    @TempDir
    Path work;

    @BeforeEach
    void standIns() throws IOException {
        Files.createDirectory(work.resolve("bin"));
        for (String name : List.of("uname", "sysctl", "docker", "podman", "kind", "kubectl", "mvn")) {
            program(name, STAND_IN);
        }
    }

    @Test
    void everythingThatIsMissingIsListedBeforeTheBuild() throws Exception {
        Ended ended = run("KIND_VERSION=0.9.0 MEMORY=2147483648 INOTIFY=128 make -j -k demo STAMP=$work/stamp");

        assertThat(ended.code()).isNotZero();
        assertThat(ended.text())
                .contains(
                        "kind 0.31 or later is needed, and the PATH has 0.9",
                        "kind-linux-amd64",
                        "docker has 2048 MiB of memory",
                        "sudo sysctl fs.inotify.max_user_instances=512",
                        "nothing was built");
        assertThat(work.resolve("calls")).content().doesNotContain("mvn", "create");
    }

    @Test
    void theBashOfMacOsIsRefusedByName() throws Exception {
        program("bash", "#!/bin/sh\necho 'GNU bash, version 3.2.57(1)-release (arm64-apple-darwin24)'\n");

        assertThat(run("SYSTEM=Darwin services/tests/e2e/prerequisites").text())
                .contains("bash 4.4 or later is needed, and the PATH has 3.2", "brew install bash");
    }

    @Test
    void dockerAsAnAliasOfPodmanIsRefusedWithTheSettingThatWorks() throws Exception {
        program("docker", "#!/bin/sh\necho 'podman version 5.6.0'\n");

        Ended ended = run("services/tests/e2e/prerequisites");

        assertThat(ended.code()).isEqualTo(2);
        assertThat(ended.text()).contains("make demo ENGINE=podman").doesNotContain("20.10");
    }

    @Test
    void noClusterIsDeletedIfKindCannotListThem() throws Exception {
        program("kind", "#!/bin/sh\necho \"$*\" >> \"$work/kind-calls\"; echo 'exit status 125' >&2; exit 1\n");

        Ended ended = run(LIBRARY + "trap '$stage_down' EXIT; kind_up");

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.text()).contains("kind 0.33", "exit status 125");
        assertThat(work.resolve("kind-calls")).hasContent("get clusters");
    }

    @Test
    void kindGetsEveryImageAndNoPolicyOfTheServices() throws Exception {
        Programs.require("kubectl");

        Ended ended = run(LIBRARY + """
                services/tests/e2e/prerequisites
                built_version=1.2.0
                kind_up
                GIT_PUSH_URL=$work/origin.git
                git init -q --bare "$GIT_PUSH_URL"
                deploy_up
                next_version; retag ashlar/store 1.2.0 "$new"
                next_version; retag ashlar/store 1.2.1 "$new" A=1
                $stage_down
                """);

        assertThat(ended.code()).as(ended.text()).isZero();
        assertThat(Files.readAllLines(work.resolve("loaded")))
                .map(image -> image.replace("registry.example/ashlar/", ""))
                .containsExactly("store:1.2.0", "coordinator:1.2.0", "store:1.2.1", "store:1.2.2");
        assertThat(work.resolve("calls")).content().contains("argocd delete networkpolicies", "kind delete cluster");
        assertThat(Programs.ok(work, "kubectl", "kustomize", "deployed/gitops/overlays/recovery"))
                .contains("kind: StatefulSet")
                .doesNotContain("kind: NetworkPolicy");
    }

    @Test
    void aMoveToAnotherOverlayChangesNoObjectButTheApplication() throws Exception {
        Ended ended = run(LIBRARY + """
                export KUBECONFIG=$work/kubeconfig
                REGISTRY=registry.example GIT_URL=git://git.example/demo.git GIT_PUSH_URL=$work/origin.git CLIENT_IMAGE=curl
                git init -q --bare "$GIT_PUSH_URL"
                deploy_up
                set_version store 2; set_version coordinator 3; set_replicas store 5; set_replicas coordinator 1
                push Edit
                move_to partitioned
                git -C "$(deployed)" diff --exit-code origin/main
                """);

        assertThat(ended.code()).as(ended.text()).isZero();
        Path overlays = work.resolve("deployed/gitops/overlays");
        Rendering moved = Rendering.kustomize(overlays.resolve("partitioned"));
        assertThat(moved).isEqualTo(Rendering.kustomize(overlays.resolve("rolling")));
        assertThat(moved.only("StatefulSet/store").toString()).contains("ashlar/store:2", "\"replicas\":5");
    }

    @ParameterizedTest
    @CsvSource({"v1.35.0, 2, true", "v1.35.3-gke.1, 1 2 3, true", "v1.35.0, 1, false", "v1.35.10, 2, false"})
    void act2RefusesAKubernetesThatKeepsABrokenPod(String version, String acts, boolean isRefused) throws Exception {
        Ended ended = run(LIBRARY + """
                export SERVER=%s KUBECONFIG=$work/kubeconfig
                acts='%s' REGISTRY=registry.example IMAGES=ready
                context_up mine
                """.formatted(version, acts));

        assertThat(ended.code()).as(ended.text()).isEqualTo(isRefused ? 1 : 0);
        assertThat(ended.text().contains("which act 2 needs")).isEqualTo(isRefused);
        assertThat(Files.readString(work.resolve("calls")).contains("create namespace"))
                .isEqualTo(!isRefused);
    }

    @ParameterizedTest
    @ValueSource(strings = {"awk", "original-awk", "mawk"})
    void everyAwkDrawsThePictures(String awk) throws Exception {
        Ended ended = run("PATH='" + Programs.pathWithAwk(work, awk) + "'\n" + LIBRARY + """
                printf '1 201 0.1 100 0\\n2 201 0.1 102 0\\n' > "$work/load"
                timeline < "$work/load"
                picture "$work/load" /dev/null
                printf '\\342\\224\\200  \\033[32ma<b\\033[0m\\n' | terminal_svg
                """);

        assertThat(ended.text())
                .contains(
                        "█_█",
                        "acknowledged writes",
                        "x=\"35.4\" y=\"22\" fill=\"#4ade80\" textLength=\"23.4\">a&lt;b<");
    }

    private void program(String name, String text) throws IOException {
        assertThat(Files.writeString(work.resolve("bin/" + name), text).toFile().setExecutable(true))
                .isTrue();
    }

    /** Runs commands with the stand-ins first on the PATH, and without the variables of a calling make. */
    private Ended run(String commands) throws Exception {
        return Programs.run(
                ROOT,
                Map.of(),
                "env",
                "-i",
                "PATH=" + System.getenv("PATH"),
                "JAVA_HOME=" + System.getProperty("java.home"),
                "HOME=" + work,
                "work=" + work,
                "bash",
                "-c",
                "PATH=$work/bin:$PATH\n" + commands);
    }
}
