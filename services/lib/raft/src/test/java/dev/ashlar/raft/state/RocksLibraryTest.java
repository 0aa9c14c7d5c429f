package dev.ashlar.raft.state;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;

import static org.assertj.core.api.Assertions.assertThat;

/** A process loads the library once, so the test starts a process of its own. */
class RocksLibraryTest {
    private static final int HALTED = 7;

    @Test
    void aProcessThatIsKilledLeavesNoTemporaryFile(@TempDir Path temporary) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                System.getProperty("java.class.path"),
                Halting.class.getName());
        builder.environment().remove("ROCKSDB_SHAREDLIB_DIR");

        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(output).isEqualTo(HALTED);
        assertThat(temporary).isEmptyDirectory();
    }

    /** A program that uses RocksDB and ends without its shutdown hooks. */
    public static final class Halting {
        private Halting() {}

        public static void main(String[] args) {
            RocksLibrary.load();
            new Options().close();
            Runtime.getRuntime().halt(HALTED);
        }
    }
}
