package dev.ashlar.cli;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** A list or an export is whole, or its command fails. */
class WholeListsTest {
    private static final String A = "{\"key\":\"app/a\",\"value\":\"MQ==\",\"revision\":1}";
    private static final String OMITS = "{\"items\":[" + A + "],\"cursor\":null,\"omitted\":true}";
    private static final String PINNED = "{\"items\":[" + A + "],\"cursor\":\"c1\",\"snapshot\":true}";
    private static final String LAST = "{\"items\":[" + A.replace("app/a", "app/b") + "],\"cursor\":null}";

    private final FakeStore store = new FakeStore();

    @AfterEach
    void close() {
        store.close();
    }

    private Ran ashlar(String input, String line) {
        return Ran.ashlar(Map.of(), input, (line + " -e " + store.url()).split(" "));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ls app/",
                "ls app/ --keys-only",
                "ls app/ --folders",
                "ls app/ --count",
                "export app/",
                "diff - app/ --prefix app/ --format env",
                "import - --prune --prefix app/ --format env"
            })
    void anOmittedKeyFailsACommandUnlessItIsSkipped(String line) {
        store.answers(200, OMITS).answers(200, OMITS);

        Ran failed = ashlar("a=1", line);
        Ran skipped = ashlar("a=1", line + " --skip");

        assertThat(failed.exit()).isEqualTo(3);
        assertThat(failed.err()).contains("--skip");
        assertThat(skipped.exit()).as(skipped.err()).isZero();
        assertThat(store.asked).allMatch(request -> request.method().equals("GET"));
    }

    @Test
    void aDiffOfTheInputsKeysFailsOnlyIfOneOfThemMayBeTheOmittedKey() {
        store.answers(200, OMITS).answers(200, OMITS).answers(200, OMITS.replace("true", "true,\"snapshot\":true"));
        String line = "diff - --prefix app/ --format env";

        assertThat(ashlar("a=1", line).exit()).isZero();
        assertThat(ashlar("a=1\nlarge=2", line).exit()).isEqualTo(3);
        assertThat(ashlar("a=1\nlarge=2", line).exit()).isEqualTo(1);
    }

    @Test
    void anExportThatSucceedsCanBeImported() {
        String largest = A.replace("MQ==", Base64.getEncoder().encodeToString(new byte[1 << 20]));
        String tooLarge = A.replace("app/a", "app/b")
                .replace("MQ==", Base64.getEncoder().encodeToString(new byte[(1 << 20) + 1]));
        String page = "{\"items\":[" + largest + "," + tooLarge + "],\"cursor\":null,\"snapshot\":true}";
        store.answers(200, page).answers(200, page);

        Ran failed = ashlar("", "export");
        Ran skipped = ashlar("", "export --skip");

        assertThat(failed.exit()).isEqualTo(3);
        assertThat(failed.err()).contains("app/b has 1048577 bytes", "--skip");
        assertThat(ashlar(failed.out(), "import - --check").exit()).isEqualTo(3);
        assertThat(skipped.err()).isEqualTo("exported 1 key; left out 1 value above 1 MiB\n");
        assertThat(ashlar(skipped.out(), "import - --check").exit()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{}", "[]", "{\"items\":[1]}", "{\"items\":[" + A, "{\"items\":[]", "{\"items\":[]}{}"})
    void aResponseThatIsNoPageEndsNoExport(String body) {
        store.answers(200, body);

        Ran ran = ashlar("", "export");

        assertThat(ran.err()).contains("did not respond like an Ashlar server");
        assertThat(ran.out()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            export app/                                 | exported 1 key; left out 2 keys of locks
            diff - app/ --prefix app/ --format env      | ''
            import - --prune --prefix app/ --format env | imported 0 keys, deleted 0, unchanged 1
            """)
    void theKeysOfALockAreNoData(String line, String summary) {
        String holder = leased("app/deploy.lock", "{\"owner\":\"alice\",\"id\":\"" + UUID.randomUUID() + "\"}");
        String place = leased("app/deploy/5d99e135664f96d5", "alice");
        store.answers(200, "{\"items\":[" + A + "," + holder + "," + place + "],\"cursor\":null}");

        Ran ran = ashlar("a=1", line);

        assertThat(ran.exit()).as(ran.err()).isZero();
        assertThat(ran.out() + ran.err()).contains(summary).doesNotContain("deploy");
        assertThat(store.asked).hasSize(1);
    }

    private static String leased(String key, String text) {
        String value = Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
        return "{\"key\":\"" + key + "\",\"value\":\"" + value + "\",\"revision\":2,\"lease_expires_in_ms\":9000}";
    }

    @Test
    void anOpThatIsNoTextIsNoPut() {
        Ran ran = ashlar("{\"op\":[\"delete\"],\"key\":\"a\",\"text\":\"\"}\n", "import -");

        assertThat(ran.err()).contains("`op` must be put or delete");
        assertThat(store.asked).isEmpty();
    }

    @Test
    void pruneSkipsNoInvalidItem() {
        Ran ran = ashlar(
                "{\"key\":\"a\",\"text\":\"1\"}\n{\"key\":\"b\",\"text\":2}\n",
                "import - --prune --skip --prefix app/");

        assertThat(ran.err()).contains("invalid items: 1 of 2");
        assertThat(store.asked).isEmpty();
    }

    @Test
    void aCompactionEndsAnExportWithoutItsLastLine() {
        store.answers(200, PINNED).refuses(410, "compacted", "gone");

        Ran ran = ashlar("", "export");

        assertThat(ran.exit()).isEqualTo(3);
        assertThat(ran.err()).contains("compacted", "--no-snapshot");
        assertThat(ran.out()).contains("app/a").doesNotContain("\"end\"");
        assertThat(store.asked).hasSize(2);
    }

    @Test
    void onlyAStoreThatHasSnapshotsIsAskedForNone() {
        store.answers(200, PINNED.replace(",\"snapshot\":true", "")).answers(200, LAST);
        store.answers(200, PINNED).answers(200, LAST);

        assertThat(ashlar("", "export --no-snapshot").err()).contains("only after `ashlar finalize`");
        assertThat(ashlar("", "export --no-snapshot").err()).isEqualTo("exported 2 keys\n");

        assertThat(store.asked)
                .extracting(request -> request.uri().contains("snapshot=false"))
                .containsExactly(false, false, false, true);
    }

    @Test
    void anExportThatIsCutAnywhereIsRefused() {
        store.answers(200, PINNED).answers(200, LAST);
        String export = ashlar("", "export").out().strip();

        for (int length = 0; length < export.length(); length++) {
            Ran ran = ashlar(export.substring(0, length), "import - --skip");
            assertThat(ran.exit()).as(export.substring(0, length)).isEqualTo(3);
        }

        assertThat(store.asked).hasSize(2);
        assertThat(ashlar(export, "import - --check").exit()).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            key key                      | can be imported
            begin 0                      | can be imported
            begin key 1 begin key key 2  | can be imported
            key begin key 1 key          | can be imported
            begin key begin key 1        | cut short
            key failed                   | cut short
            key 1                        | beginning is missing
            begin key 2                  | has 2 keys, but it has 1
            """)
    void theFirstAndTheLastLineMustMatch(String lines, String message) {
        String input = String.join(
                "\n",
                Stream.of(lines.split(" "))
                        .map(line -> switch (line) {
                            case "key" -> "{\"op\":\"put\",\"key\":\"a\",\"text\":\"1\"}";
                            case "begin" -> "{\"export\":\"begin\"}";
                            case "failed" -> "{\"export_failed\":\"forbidden\"}";
                            default -> "{\"export\":\"end\",\"keys\":" + line + "}";
                        })
                        .toList());

        assertThat(ashlar(input, "import - --check").err()).contains(message);
    }
}
