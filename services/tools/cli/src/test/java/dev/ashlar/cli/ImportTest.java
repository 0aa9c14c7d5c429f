package dev.ashlar.cli;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class ImportTest {
    @Test
    void aBackupIsSentToItsOwnCommand() {
        Ran ran = Ran.ashlar(java.util.Map.of(), "ASHLARBK\0\1C", "import", "-");
        assertThat(ran.exit()).isEqualTo(3);
        assertThat(ran.err()).contains("`ashlar restore`").hasLineCount(1);
    }

    private static final String ONE = "{\"items\":[{\"status\":201,\"key\":\"a\",\"revision\":1}],\"failed\":0}";
    private static final String TWO =
            "{\"items\":[{\"status\":201,\"key\":\"a\",\"revision\":1},{\"status\":201,\"key\":\"b\",\"revision\":2}],\"failed\":0}";

    private final FakeStore store = new FakeStore();

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void whatWasExportedIsImported() {
        store.answers(
                200,
                "{\"items\":[{\"key\":\"a\",\"value\":\"Z3LDvG4=\",\"revision\":1,\"content_type\":\"text/plain\"},"
                        + "{\"key\":\"b\",\"value\":\"/w==\",\"revision\":2,\"content_type\":\"x/y\",\"expires_in_ms\":5000}],\"cursor\":null}");
        Ran exported = Ran.ashlar("export", "-e", store.url());
        assertThat(exported.out())
                .isEqualTo("{\"export\":\"begin\"}\n"
                        + "{\"op\":\"put\",\"key\":\"a\",\"text\":\"grün\",\"content_type\":\"text/plain\"}\n"
                        + "{\"op\":\"put\",\"key\":\"b\",\"value\":\"/w==\",\"content_type\":\"x/y\",\"ttl\":\"5000ms\"}\n"
                        + "{\"export\":\"end\",\"keys\":2}\n");

        try (FakeStore other = new FakeStore().answers(200, TWO)) {
            Ran ran = Ran.ashlar(Map.of(), exported.out(), "import", "-", "-e", other.url());

            assertThat(ran.out()).as(ran.err()).isEqualTo("imported 2 keys\n");
            assertThat(other.asked.getFirst().body())
                    .contains(
                            "\"value\":\"Z3LDvG4=\"",
                            "\"value\":\"/w==\"",
                            "\"content_type\":\"x/y\"",
                            "\"ttl\":\"5000ms\"",
                            "idempotency_key");
        }
    }

    @Test
    void aWrongLineIsNamedAndNothingIsWritten() {
        Ran ran = ashlar("{\"key\":\"a\",\"text\":\"1\"}\n\n{\"key\":\"bad\",\"text\":5}\n{\"key\":\"c\"\n");

        assertThat(ran.exit()).isEqualTo(3);
        assertThat(ran.err()).contains("line 3, key bad:", "line 4: not JSON", "2 of 3", "nothing was written");
        assertThat(store.asked).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
    void utf16WithoutAByteOrderMarkIsNamed(String charset) throws Exception {
        Ran ran = ashlar("{\"key\":\"a\",\"text\":\"1\"}\r\n".getBytes(charset));

        assertThat(ran.exit()).isEqualTo(3);
        assertThat(ran.err()).contains("UTF-16", "Nothing was written");
        assertThat(store.asked).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aByteOrderMarkTellsTheEncoding(String charset) throws Exception {
        store.answers(200, ONE);

        assertThat(ashlar("\ufeff{\"key\":\"a\",\"text\":\"grün\"}\r\n".getBytes(charset))
                        .exit())
                .isZero();
        assertThat(store.asked.getFirst().body()).contains("\"value\":\"Z3LDvG4=\"");
    }

    @Test
    void anExportThatIsNotUtf8IsRefused() {
        Ran ran = ashlar("{\"key\":\"a\",\"text\":\"grün\"}\n".getBytes(StandardCharsets.ISO_8859_1), "--skip");

        assertThat(ran.exit()).isEqualTo(3);
        assertThat(ran.err()).contains("not UTF-8", "Nothing was written");
    }

    @Test
    void linesAreCountedAcrossPrettyPrintedItems() {
        String item = "{\n  \"key\": \"a\",\n  \"text\": \"1\"\n}\n";

        Ran ran = ashlar(item.repeat(1000) + "{\"key\":\"b\"}\n" + item);

        assertThat(ran.err()).contains("line 4001, key b", "1 of 1002");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void linesAreCountedWithAnyLineEnding(String ending) {
        Ran ran = ashlar(String.join(ending, "{\"key\":\"a\",\"text\":\"1\"}", "", "{\"key\":\"b\"}", ""));

        assertThat(ran.err()).contains("line 3, key b", "1 of 2");
    }

    @Test
    void keysOfEtcdThatAreNotUtf8StopTheImport() {
        String export = "{\"header\":{\"revision\":9},\"kvs\":[" + kv("ok", "1") + "," + kv("\u00fea", "2") + ","
                + "{\"key\":\"" + base64("leased") + "\",\"lease\":77,\"value\":\"eA==\"},{\"key\":\"" + base64("empty")
                + "\"}],\"count\":4}\n";

        Ran ran = ashlar(export);

        assertThat(ran.exit()).isEqualTo(3);
        assertThat(ran.err()).contains("item 2", "not UTF-8", "1 key under a lease", "nothing was written");
        assertThat(store.asked).isEmpty();

        store.answers(200, TWO);
        assertThat(ashlar(export, "--skip").out()).isEqualTo("imported 2 keys\n");
        assertThat(store.asked.getFirst().body())
                .contains("\"key\":\"ok\"", "\"key\":\"empty\"")
                .doesNotContain("leased");
    }

    @Test
    void anEmptyEtcdIsNoMistake() {
        assertThat(ashlar("{\"header\":{\"cluster_id\":1,\"revision\":1}}\n").out())
                .isEqualTo("imported 0 keys\n");
    }

    @Test
    void theExportOfConsulIsImportedUnlessFlagsWouldBeLost() {
        store.answers(200, TWO);
        String export = "[\n"
                + "\t{\"key\":\"dir/\",\"flags\":0,\"value\":\"\"},\n"
                + "\t{\"key\":\"a%2Fb\",\"flags\":42,\"value\":\"NQ==\"}\n"
                + "]\n";

        assertThat(ashlar(export).err()).contains("item 2", "flags of Consul", "nothing was written");
        assertThat(ashlar(export.replace("42", "0"))).isEqualTo(new Ran(0, "imported 2 keys\n", ""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[{\"key\":\"a\",\"flags\":0,\"value\":\"\"}",
                "[{\"key\":\"a\",\"flags\":0,\"val",
                "[{\"key\":\"a\",\"text\":\"\"},",
                "[",
                "{\"header\":{},\"kvs\":[{\"key\":\"YQ==\"}",
                "{\"header\":{},\"kvs\":[{\"key\":\"YQ==\",\"value\":\"YQ==\"}],\"cou",
                "{\"header\":{},\"kvs\":[{\"key\":\"YQ==\",\"value\":\"YQ==\"}],\"more\":true,\"count\":6}",
                "{\"count\": 6, \"more\": true, \"kvs\": [{\"key\":\"YQ==\",\"value\":\"YQ==\"}]}",
                "{\"key\":\"a\",\"text\":\"1\"}\n{\"key\":\"b\",\"te"
            })
    void anExportThatWasCutIsRefused(String cut) {
        Ran ran = ashlar(cut, "--skip");

        assertThat(ran.exit()).isEqualTo(3);
        assertThat(ran.err()).contains("cut short", "Nothing was written");
        assertThat(store.asked).isEmpty();
    }

    @Test
    void anExportGivesALeasedKeyATtlAndWarnsOfKeysThatItLeavesOut() {
        store.answers(
                200,
                "{\"items\":[{\"key\":\"a\",\"value\":\"MQ==\",\"content_type\":\"x/y\",\"lease_expires_in_ms\":9000}],"
                        + "\"cursor\":null,\"omitted\":true}");

        Ran exported = Ran.ashlar("export", "--skip", "-e", store.url());

        assertThat(exported.out()).contains("\"ttl\":\"9000ms\"");
        assertThat(exported.err()).contains("were left out", "exported 1 key");
    }

    @Test
    void anExportThatFailsMidwayCannotBeImported() {
        try (FakeStore source = new FakeStore()
                .answers(200, "{\"items\":[{\"key\":\"a\",\"value\":\"MQ==\"}],\"cursor\":\"next\"}")
                .refuses(403, "forbidden", "the token was removed")) {
            Ran exported = Ran.ashlar("export", "-e", source.url());

            assertThat(exported.exit()).isEqualTo(3);
            assertThat(ashlar(exported.out(), "--skip").err()).contains("cut short", "Nothing was written");
            assertThat(store.asked).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                 | it has no keys
            '  '                                               | it has no keys
            {"header":{},"kvs":[{"key":"YQ=="}],"count":1}     | --keys-only
            {"header":{},"count":6}                            | --count-only
            {"header":{}}{"header":{}}                         | one export at a time
            [{"key":"a","text":"b"}][]                         | one export at a time
            [{"key":"a" "text":"b"}]                           | not valid JSON at line 1
            {"key":"lang","value":"en"}                        | needs "op":"put"
            {"key":"lang","value":"MQ=="}                      | needs "op":"put"
            {"op":"put","key":"lang","value":"en"}             | base64 with padding
            [{"key":"a","flags":0,"value":"OFF"}]              | base64 with padding
            {"kvs":[{"key":"US","value":"MQ=="}]}              | base64 with padding
            {"key":"port","text":8080}                         | `text` must be a JSON string
            {"key":"a","text":"b","ttl":"zz"}                  | `ttl`
            {"key":"a","text":"b","content_type":7}            | `content_type` must be a JSON string
            {"key":"a","text":"b","content_type":""}           | `content_type` must have
            {"key":"a","text":"b","idempotency_key":""}        | `idempotency_key` must have
            {"key":"a","text":"b","revision":"7"}              | `revision` must be
            {"key":"a","text":"b","absent":"true"}             | `absent` must be
            {"key":"a","text":"b","absent":true,"revision":7}  | exclude each other
            {"op":"delete","key":"a","text":"b"}               | a delete takes no value
            """)
    void anIncompleteInputIsAnError(String input, String message) {
        Ran ran = ashlar(input);

        assertThat(ran.exit()).isEqualTo(3);
        assertThat(ran.err()).contains(message);
        assertThat(Ran.ashlar(Map.of(), input, "diff", "-", "-e", store.url()).exit())
                .isEqualTo(3);
        assertThat(store.asked).isEmpty();
    }

    @Test
    void aTtlGoesIntoAKeyspace() {
        store.answers(200, ONE);

        Ran ran = ashlar("{\"key\":\"b\",\"text\":\"2\",\"ttl\":\"30s\"}\n", "-k", "team-a");

        assertThat(ran.exit()).as(ran.err()).isZero();
        assertThat(store.asked.getLast().body()).contains("\"ttl\":\"30s\"");
    }

    @Test
    void emptyValuesCanBeAllowed() {
        store.answers(200, ONE);

        assertThat(ashlar("", "--allow-empty").out()).isEqualTo("imported 0 keys\n");
        assertThat(ashlar("{\"kvs\":[{\"key\":\"YQ==\"}]}", "--allow-empty").out())
                .isEqualTo("imported 1 key\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "A=1\nB=2\n",
                "db:\n  url: postgres://db\n",
                "key,value\na,1\n",
                "[db]\nurl = x\n",
                "{\n  \"db\": {\"url\": \"x\"}\n}\n",
                "{\"header\": \"Shop\", \"footer\": \"\"}",
                "[\"a\", \"b\"]",
                "PK\3\4\0\0"
            })
    void anUnknownFormatGetsOneMessage(String input) {
        Ran ran = ashlar(input, "--skip");

        assertThat(ran.exit()).isEqualTo(3);
        assertThat(ran.err())
                .hasLineCount(1)
                .contains("format is not known", "folder", ".env", ".properties", "etcdctl", "consul");
    }

    @Test
    void aSnapshotOfEtcdIsRecognized(@TempDir Path directory) throws IOException {
        byte[] snapshot = Arrays.copyOf(HexFormat.of().parseHex("00000000000000000400000000000000edda0ced02"), 4096);

        assertThat(ashlar(snapshot).err()).hasLineCount(1).contains("snapshot of etcd", "ashlar migrate");

        Path file = Files.write(directory.resolve("snapshot.db"), snapshot);
        Ran restore = Ran.ashlar("restore", file.toString(), "-e", store.url());
        assertThat(restore.exit()).isEqualTo(3);
        assertThat(restore.err()).contains("snapshot of etcd", "etcdutl snapshot restore", "ashlar migrate");
        assertThat(store.asked).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\n  \"count\": 1,\n  \"kvs\": [\n    {\"key\": \"YQ==\", \"value\": \"MQ==\"}\n  ]\n}\n",
                "// staging\n{\"kvs\": [{\"key\": \"YQ==\", \"value\": \"MQ==\"}]}",
                "{\n  \"key\": \"a\",\n  \"text\": \"1\"\n}\n",
                "[{\"LockIndex\":0,\"Key\":\"a\",\"Flags\":0,\"Value\":\"MQ==\",\"ModifyIndex\":7}]"
            })
    void indentedExportsAndConsulsHttpResponseAreImported(String input) {
        store.answers(200, ONE);

        assertThat(ashlar(input, "--prefix", "p/").out()).isEqualTo("imported 1 key\n");
        assertThat(store.asked.getFirst().body()).contains("\"key\":\"p/a\"", "\"value\":\"MQ==\"");
    }

    @Test
    void oneNamespaceOfConsulIsImported() {
        store.answers(200, ONE);

        assertThat(ashlar("[{\"key\":\"a\",\"flags\":0,\"value\":\"\",\"namespace\":\"shop\"}]"))
                .isEqualTo(new Ran(0, "imported 1 key\n", ""));
    }

    @Test
    void whatAStoreRefusesIsNamedWithHowFarItGot() {
        store.answers(
                207,
                "{\"items\":[{\"status\":201,\"key\":\"a\",\"revision\":1},{\"status\":403,\"key\":\"b\",\"code\":\"forbidden\",\"detail\":\"no"
                        + " grant\"}],\"failed\":1}");

        Ran ran = ashlar("{\"key\":\"a\",\"text\":\"1\"}\n{\"key\":\"b\",\"text\":\"1\"}\n");

        assertThat(ran.exit()).isEqualTo(3);
        assertThat(ran.err()).contains("line 2, key b: forbidden: no grant", "1 key was written, to line 2");
    }

    @Test
    void anItemWithoutALeaderIsSentAgainUnderItsKey() {
        store.answers(
                        207,
                        "{\"items\":[{\"status\":503,\"key\":\"a\",\"code\":\"no_leader\",\"detail\":\"x\"}],\"failed\":1}")
                .answers(200, ONE);

        assertThat(ashlar("{\"key\":\"a\",\"text\":\"1\"}\n").exit()).isZero();
        assertThat(store.asked).hasSize(2);
        assertThat(store.asked.get(0).body()).isEqualTo(store.asked.get(1).body());
    }

    @Test
    void aRefusedRetryDoesNotClaimThatNothingWasWritten() {
        store.answers(207, "{\"items\":[{\"status\":504,\"code\":\"timeout\"}]}")
                .refuses(403, "forbidden", "the token was removed");

        assertThat(ashlar("{\"key\":\"a\",\"text\":\"1\"}\n").err()).contains("later ones may have been");
    }

    @Test
    void theLastValueOfAKeyStaysTheLast() {
        store.answers(
                        207,
                        "{\"items\":[{\"status\":503,\"key\":\"a\",\"code\":\"no_leader\",\"detail\":\"x\"}],\"failed\":1}")
                .answers(200, ONE);

        Ran ran = ashlar("{\"key\":\"a\",\"text\":\"1\"}\n{\"key\":\"a\",\"text\":\"2\"}\n");

        assertThat(ran.out()).as(ran.err()).isEqualTo("imported 2 keys\n");
        assertThat(store.asked)
                .extracting(asked -> asked.body().replaceAll(".*\"value\":\"(.*?)\".*", "$1"))
                .containsExactly("MQ==", "MQ==", "Mg==");
    }

    private Ran ashlar(String in, String... more) {
        return ashlar(in.getBytes(StandardCharsets.UTF_8), more);
    }

    private Ran ashlar(byte[] in, String... more) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String[] args = new String[2 + more.length];
        args[0] = "import";
        args[1] = "-";
        System.arraycopy(more, 0, args, 2, more.length);
        int exit = Main.run(
                new Terminal(
                        new ByteArrayInputStream(in),
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8),
                        Map.of("ASHLAR_ENDPOINT", store.url()),
                        false),
                args);
        return new Ran(exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    private static String kv(String latin1, String value) {
        return "{\"key\":\"" + base64(latin1) + "\",\"mod_revision\":2,\"value\":\"" + base64(value) + "\"}";
    }

    private static String base64(String latin1) {
        return Base64.getEncoder().encodeToString(latin1.getBytes(StandardCharsets.ISO_8859_1));
    }
}
