package dev.ashlar.cli;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class RecoverUsageTest {
    @ParameterizedTest
    @CsvSource({
        "--from s3://bucket/a/ f, either --list or --at",
        "--from s3://bucket/a/ --list --at latest, either --list or --at",
        "--from s3://bucket/a/ --list f, neither a FILE",
        "--from s3://bucket/a/ --at latest, needs the FILE",
        "--from s3://bucket/a/ --at latest s3://bucket/f, writes a file",
        "--from s3://bucket/a/ --from disk --list, the only --from",
        "--from disk --at latest f, need an archive",
        "--from disk, needs the FILE"
    })
    void wrongCombinationsAreRefusedBeforeTheStoresProgramRuns(String arguments, String message) {
        Ran ran = Ran.ashlar(("recover " + arguments).split(" ", -1));

        assertThat(ran.exit()).isEqualTo(2);
        assertThat(ran.err()).contains(message, "nothing was done");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "restore f --as b",
                "restore f --prefix p",
                "restore f --only-keyspace A",
                "restore f --only-keyspace a --user root:secret",
                "restore f --only-keyspace a --prefix p --user root",
                "restore f --only-keyspace a --as b/c",
                "backup f --exclude-keyspaces default",
                "backup f --exclude-keyspaces a,,b",
                "backup f --verify --exclude-keyspaces a"
            })
    void aWrongSelectionOfKeyspacesIsRefused(String line) {
        try (FakeStore store = new FakeStore()) {
            Ran ran = Ran.ashlar((line + " -e " + store.url()).split(" ", -1));

            assertThat(ran.exit()).isEqualTo(2);
            assertThat(ran.err()).contains("keyspace");
        }
    }
}
