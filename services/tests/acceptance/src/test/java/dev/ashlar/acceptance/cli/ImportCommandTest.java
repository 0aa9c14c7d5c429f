package dev.ashlar.acceptance.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.acceptance.cluster.SharedCluster;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code ashlar import}, {@code diff} and {@code export} with real stores. The module cli tests the parsers. */
class ImportCommandTest {
    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.ONE_SHARD;

    private final Shell ashlar = Shell.of(SHARED.cluster());
    private final Shell team = ashlar.with("ASHLAR_KEYSPACE", SHARED.keyspace());

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"host\":\"db\",\"port\":5432}",
                "hosts: [a, b]",
                "base: &base\n  pool: 5\nprod:\n  <<: *base\n"
            })
    void valuesOfOneLineAreAllImported(String document) {
        String options = " - --flatten --prefix " + document.length() + "/";
        for (Shell place : List.of(ashlar.reading(document), team.reading(document))) {
            place.ok("import" + options + " --check");
            place.ends(1, "diff" + options);

            assertThat(place.ok("import" + options)).isEqualTo("imported 2 keys");

            place.ok("diff" + options);
        }
    }

    @Test
    void oneLineCanFillSeveralBatches() {
        Shell list = ashlar.reading("{\"n\":[" + "0,".repeat(600) + "]}");

        list.ok("import - --flatten --prefix many/");

        assertThat(ashlar.ok("ls many/ --count")).isEqualTo("600");
    }

    @Test
    void pruneMakesThePrefixEqualToAFolder(@TempDir Path folder) throws IOException {
        ashlar.reading("changed=0\ngone=1\nsame=1").ok("import - --format env --prefix app/");
        String revision = ashlar.ok("get app/same --revision");
        for (String name : List.of("changed", "new", "same")) {
            Files.writeString(folder.resolve(name), "1");
        }
        String prune = "import " + folder + " --prefix app/ --prune";

        assertThat(ashlar.ok(prune + " --dry-run")).isEqualTo("replace app/changed\ndelete app/gone\ncreate app/new");
        assertThat(ashlar.ok(prune)).isEqualTo("imported 2 keys, deleted 1, unchanged 1");

        ashlar.ok("diff " + folder + " app/ --prefix app/");
        assertThat(ashlar.ok("get app/same --revision")).isEqualTo(revision);
        assertThat(ashlar.ok("import - --prefix app/ --prune --allow-empty")).contains("deleted 3");
    }

    @Test
    void aKeyOfTheInputOutlivesItsOldLease() {
        String lease = team.ok("lease grant 1h");
        team.ok("put app/a 1 --lease " + lease);

        team.reading("a=1").ok("import - --format env --prefix app/ --prune");
        team.ok("lease revoke " + lease);

        assertThat(team.ok("get app/a")).isEqualTo("1");
    }

    @Test
    void ifAbsentKeepsExistingKeys() {
        team.ok("put a old");

        assertThat(team.reading("a=new\nb=new").ends(3, "import - --format properties --if-absent"))
                .contains("key a: already exists", "imported 1 key");

        assertThat(team.ok("get a")).isEqualTo("old");
    }

    @Test
    void anExportGoesIntoAKeyspaceWithItsTtls() {
        ashlar.ok("put copy/a 1 --content-type a/b");
        ashlar.ok("put copy/timed 2 --ttl 1h");
        Shell export = team.reading(ashlar.ok("export copy/"));

        export.ok("import -");

        assertThat(team.ok("export copy/a")).isEqualTo(ashlar.ok("export copy/a"));
        assertThat(team.ok("get copy/timed --ttl")).matches("3\\d{3}s");
    }

    @Test
    void oneKeyIsExportedFromABackup(@TempDir Path folder) {
        team.reading("a=1\nab=2").ok("import - --format env");
        ashlar.ok("backup " + folder.resolve("backup"));

        assertThat(team.ok("export a --exact --from " + folder.resolve("backup"))
                        .lines())
                .hasSize(3)
                .contains(team.ok("export").lines().toList().get(1));
    }

    @Test
    void unsetFieldsAreAccepted() {
        Shell line = team.reading("""
                {"op":null,"key":"a","text":"1","ttl":null,"content_type":null,"revision":null,"absent":false}
                """);

        assertThat(line.ok("import -")).isEqualTo("imported 1 key");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"content_type\":\"grün\"", "\"absent\":1", "\"revision\":0", "\"revision\":1"})
    void anItemThatTheStoreWouldRefuseStopsTheImportBeforeTheFirstWrite(String field) {
        Shell lines = team.reading("{\"key\":\"a\",\"text\":\"1\"}\n{\"key\":\"b\",\"text\":\"1\"," + field + "}\n");

        assertThat(lines.ends(3, "import - --if-absent")).contains("line 2");

        assertThat(team.ok("ls --count")).isEqualTo("0");
    }

    @Test
    void nothingIsWrittenToAMissingKeyspace() {
        assertThat(ashlar.reading("a=1").ends(3, "import - --format env -k missing"))
                .contains("Nothing was written", "there is no keyspace")
                .doesNotContain("may have been");
    }
}
