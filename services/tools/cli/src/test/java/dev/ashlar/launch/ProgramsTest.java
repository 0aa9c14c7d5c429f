package dev.ashlar.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Which programs are started, from files that only look like them. */
class ProgramsTest {
    private static final String ROCKSDB = Programs.ROCKSDB;

    @TempDir
    Path root;

    private Path checkout;
    private Path release;
    private Path elsewhere;

    @BeforeEach
    void lay() throws IOException {
        checkout = root.resolve("checkout");
        file("checkout/services/store/pom.xml");
        file("checkout/services/tools/cli/target/lib/ashlar-client.jar");
        release = root.resolve("ashlar-1.2.3");
        program("ashlar-1.2.3/ashlar");
        program("ashlar-1.2.3/lib/ashlar-store");
        program("ashlar-1.2.3/lib/ashlar-coordinator");
        file("ashlar-1.2.3/lib/" + ROCKSDB);
        elsewhere = Files.createDirectory(root.resolve("elsewhere"));
    }

    @Test
    void theAshlarOfAReleaseRunsTheExecutablesBesideItWhereverItIsCalled() {
        for (Path workingDirectory : new Path[] {elsewhere, release, checkout}) {
            Programs programs = Programs.find(release.resolve("ashlar"), workingDirectory);

            assertThat(programs).isEqualTo(new Programs(release));
            assertThat(programs.isRelease()).isTrue();
            assertThat(programs.commandLine())
                    .isEqualTo(release.resolve("ashlar").toString());
            assertThat(programs.nativeCommand(Service.STORE))
                    .containsExactly(release.resolve("lib/ashlar-store").toString(), "-Xmx256m");
            assertThat(programs.nativeCommand(Service.COORDINATOR))
                    .containsExactly(release.resolve("lib/ashlar-coordinator").toString(), "-Xmx128m");
        }
    }

    @Test
    void anExecutableTakesOnlyItsHeapFromJvmOptions() {
        assertThat(new Programs(release).nativeCommand(Service.STORE, Programs.options("-Xmx512m -Xmx1g -XX:+UseG1GC")))
                .containsExactly(release.resolve("lib/ashlar-store").toString(), "-Xmx1g");
    }

    @Test
    void anIncompleteReleaseSaysWhatIsMissingAndToUnpackItAgain() throws IOException {
        Files.delete(release.resolve("lib").resolve(ROCKSDB));

        assertThatThrownBy(() -> new Programs(release).executable(Service.STORE))
                .isInstanceOf(NotBuiltException.class)
                .hasMessageContainingAll(release.resolve("lib/ashlar-store").toString(), ROCKSDB, "Unpack");
    }

    @Test
    void javaAndTheAshlarOfACheckoutRunWhatTheCheckoutHasBuilt() throws IOException {
        Path runner = program("checkout/services/store/target/ashlar-store-1.2.3-runner");
        file("checkout/services/store/target/" + ROCKSDB);
        Path jar = file("checkout/services/store/target/quarkus-app/quarkus-run.jar");

        for (Path running :
                new Path[] {Path.of("/jdk/bin/java"), checkout.resolve("services/tools/cli/target/ashlar")}) {
            Programs programs = Programs.find(running, checkout.resolve("services/store"));

            assertThat(programs).isEqualTo(new Programs(checkout));
            assertThat(programs.isRelease()).isFalse();
            assertThat(programs.commandLine()).isEqualTo("bin/ashlar");
            assertThat(programs.executable(Service.STORE)).isEqualTo(runner);
            assertThat(programs.jar(Service.STORE)).isEqualTo(jar);
        }
    }

    @Test
    void whatACheckoutHasNotBuiltIsNamedWithTheTargetThatBuildsIt() {
        Programs programs = new Programs(checkout);

        assertThatThrownBy(() -> programs.executable(Service.STORE))
                .isInstanceOf(NotBuiltException.class)
                .hasMessageContaining("make native-build");
        assertThatThrownBy(() -> programs.jar(Service.STORE))
                .isInstanceOf(NotBuiltException.class)
                .hasMessageContaining("make build");
    }

    @Test
    void aCopyOfTheCommandLineAloneSaysThatItNeedsItsRelease() throws IOException {
        Path copy = program("elsewhere/ashlar");

        assertThatThrownBy(() -> Programs.find(copy, elsewhere))
                .isInstanceOf(NotBuiltException.class)
                .hasMessageContainingAll(copy.toString(), "unpacked release", "symbolic link");
    }

    private Path program(String name) throws IOException {
        Path program = file(name);
        assertThat(program.toFile().setExecutable(true)).isTrue();
        return program;
    }

    private Path file(String name) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.createFile(file);
    }
}
