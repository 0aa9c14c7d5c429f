package dev.ashlar.acceptance.tools;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.commits.Programs;
import dev.ashlar.acceptance.commits.Programs.Ended;

import static dev.ashlar.acceptance.commits.Programs.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

/** When {@code bin/native} builds and when it takes the cache. Scripts stand in for Maven, the builder and Docker. */
class NativeCacheTest {
    private static final String BUILT = "building the cli";
    private static final String EXECUTABLE = "services/tools/cli/target/ashlar";

    @TempDir
    Path home;

    private Path checkout;

    @BeforeEach
    void makeCheckout() throws Exception {
        checkout = Files.createDirectory(home.resolve("first"));
        Programs.copy(ROOT.resolve("bin"), checkout.resolve("bin"));
        write(".mvn/jvm.config", "");
        write("pom.xml", "<revision>1.2.3</revision>");
        module("tools/cli", "client");
        module("lib/client", "common");
        module("lib/common", "parent");
        module("lib/raft", "common");
        program("uname", "if [ $1 = -s ]; then echo ${SYSTEM:-Linux}; else echo ${MACHINE:-x86_64}; fi");
        program("mvn", "mkdir -p services/tools/cli/target");
        program("docker", "[ $1 = info ] || native-image in-a-container \"$@\"");
        program("native-image", """
                case $* in *--version) echo "native-image 25.${UPDATE:-0}"; exit ;; esac
                echo "$*" > %1$s && chmod +x %1$s
                exit ${CODE:-0}
                """.formatted(EXECUTABLE));
    }

    @Test
    void anotherCheckoutTakesTheCachedExecutable() throws Exception {
        Programs.copy(checkout, home.resolve("second one"));
        assertThat(ok("build")).contains(BUILT);

        checkout = home.resolve("second one");

        assertThat(ok("build")).doesNotContain(BUILT);
        assertThat(checkout.resolve(EXECUTABLE)).isExecutable().content().contains("-O2 -march=haswell");
    }

    @Test
    void onlyItsOwnInputsRebuildAnExecutable() throws Exception {
        ok("build");

        write("services/lib/raft/src/main/A.java", "changed");
        write("services/tools/cli/src/test/ATest.java", "new");
        assertThat(ok("build")).doesNotContain(BUILT);

        write("services/lib/common/src/main/A.java", "changed");
        assertThat(ok("current")).contains(BUILT);
        assertThat(ok("build", "UPDATE=1")).contains(BUILT);
    }

    @Test
    void currentKeepsAnotherLevelButNotAnotherProcessor() throws Exception {
        ok("build", "NATIVE_LEVEL=b");

        ok("current");
        assertThat(checkout.resolve(EXECUTABLE)).content().contains("-Ob");

        ok("current", "NATIVE_MARCH=compatibility");
        assertThat(checkout.resolve(EXECUTABLE)).content().contains("-O2 -march=compatibility");

        assertThat(ok("build", "NATIVE_LEVEL=b")).doesNotContain(BUILT);
        assertThat(checkout.resolve(EXECUTABLE)).content().contains("-Ob -march=haswell");
    }

    @Test
    void aFailedBuildIsNotCached() throws Exception {
        assertThat(run("build", "CODE=7").code()).isEqualTo(7);

        assertThat(checkout.resolve(EXECUTABLE)).doesNotExist();
        assertThat(ok("build")).contains(BUILT);
    }

    @Test
    void macOsBuildsInAContainer() throws Exception {
        ok("build", "SYSTEM=Darwin", "MACHINE=arm64");

        assertThat(checkout.resolve(EXECUTABLE)).content().contains("in-a-container", "-march=armv8.1-a+aes");
    }

    @Test
    void theCacheKeepsTenEntriesOfAName() throws Exception {
        String script =
                "ASHLAR_CACHE=cache; . bin/cache.sh; for n in {1..12}; do cached tool $n true; done; ls cache/tool";

        assertThat(Programs.ok(checkout, "bash", "-ec", script)).hasLineCount(10);
    }

    private String ok(String command, String... variables) throws Exception {
        Ended ended = run(command, variables);
        assertThat(ended.code()).as(ended.text()).isZero();
        return ended.text();
    }

    private Ended run(String command, String... variables) throws Exception {
        List<String> line = new ArrayList<>(List.of("env", "-i", "HOME=" + home, "GRAALVM_HOME=" + home));
        line.add("PATH=" + home.resolve("bin") + ":" + System.getenv("PATH"));
        line.addAll(List.of(variables));
        line.addAll(List.of("bin/native", command, "cli"));
        return Programs.run(checkout, Map.of(), line.toArray(String[]::new));
    }

    private void module(String folder, String dependency) throws Exception {
        write("services/" + folder + "/pom.xml", "<artifactId>ashlar-" + dependency + "</artifactId>");
        write("services/" + folder + "/src/main/A.java", folder);
    }

    private void program(String name, String script) throws Exception {
        Path file = Files.createDirectories(home.resolve("bin")).resolve(name);
        Files.writeString(file, "#!/bin/sh\n" + script);
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    private void write(String name, String text) throws Exception {
        Files.createDirectories(checkout.resolve(name).getParent());
        Files.writeString(checkout.resolve(name), text);
    }
}
