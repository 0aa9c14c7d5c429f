package dev.ashlar.acceptance.tools;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.acceptance.commits.Programs;

import static dev.ashlar.acceptance.commits.Programs.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

/** The search of docs/operations/audit.md. A shell function stands in for {@code ashlar get}. */
class AuditGuideTest {
    private static final String LOG = """
            audit=key_changed api=http op=put keyspace=team-a key=app/flag revision=81 token=pod client=10.0.0.1
            audit=key_changed api=etcd op=put keyspace=team-a key=app/flag revision=812 token=ops client=10.0.0.1
            audit=key_changed api=http op=put keyspace=team-a key=app/flag2 revision=813 token=pod client=10.0.0.1
            audit=key_changed api=http op=put keyspace=default key=app/flag revision=6 token=pod client=10.0.0.1
            audit=key_changed api=etcd op=put keyspace=default key=app/flag revision=7 token=ops client=10.0.0.1
            """;

    @ParameterizedTest
    @CsvSource({
        "team-a,  echo 81,                     .* token=pod .*",
        "team-a,  echo 812,                    .* token=ops .*",
        "team-a,  echo 813,                    Revision 813 has no line.*",
        "default, echo 6,                      .* token=pod .*",
        "default, echo 7,                      Revision 7 has no line.*",
        "team-a,  echo not found >&2; false,   not found"
    })
    void onlyTheLineOfTheCurrentRevisionNamesAnAuthor(
            String keyspace, String get, String expected, @TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("stores.log"), LOG);
        String search = Files.readString(ROOT.resolve("docs/operations/audit.md"))
                .replaceFirst("(?s).*?```sh\n(.*?)```.*", "$1")
                .replace("keyspace=team-a", "keyspace=" + keyspace);

        String said = Programs.run(folder, Map.of(), "bash", "-c", "ashlar() { " + get + "; }\n" + search)
                .text();

        assertThat(said.strip()).matches(expected);
    }
}
