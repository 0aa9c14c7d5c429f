package dev.ashlar.cli;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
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
                .isEqualTo(
                        "{\"op\":\"put\",\"key\":\"a\",\"text\":\"grün\",\"content_type\":\"text/plain\"}\n"
                                + "{\"op\":\"put\",\"key\":\"b\",\"value\":\"/w==\",\"content_type\":\"x/y\",\"ttl\":\"5000ms\"}\n");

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
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE"})
    void anotherEncodingIsNamed(String charset) throws Exception {
        Ran ran = ashlar("{\"key\":\"a\",\"text\":\"1\"}\r\n".getBytes(charset));

        assertThat(ran.exit()).isEqualTo(3);
        assertThat(ran.err()).contains("UTF-16", "Nothing was written");
        assertThat(store.asked).isEmpty();
    }

    @Test
    void aMarkOfUtf8IsNoPartOfTheFirstLine() {
        store.answers(200, ONE);

        assertThat(ashlar("\ufeff{\"key\":\"a\",\"text\":\"1\"}\r\n").exit()).isZero();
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
    void theExportOfConsulIsImportedAndItsFlagsAreTold() {
        store.answers(200, TWO);

        Ran ran = ashlar("[\n"
                + "\t{\"key\":\"dir/\",\"flags\":0,\"value\":\"\"},\n"
                + "\t{\"key\":\"a%2Fb\",\"flags\":42,\"value\":\"NQ==\"}\n"
                + "]\n");

        assertThat(ran.out()).as(ran.err()).isEqualTo("imported 2 keys\n");
        assertThat(ran.err()).contains("1 key", "flags of Consul");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[{\"key\":\"a\",\"flags\":0,\"value\":\"\"}",
                "[{\"key\":\"a\",\"flags\":0,\"val",
                "{\"header\":{},\"kvs\":[{\"key\":\"YQ==\"}"
            })
    void anExportThatWasCutIsRefused(String cut) {
        Ran ran = ashlar(cut);

        assertThat(ran.exit()).isEqualTo(3);
        assertThat(ran.err()).contains("cut short", "Nothing was written");
        assertThat(store.asked).isEmpty();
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
    void theLastValueOfAKeyStaysTheLast() {
        store.answers(
                        207,
                        "{\"items\":[{\"status\":503,\"key\":\"a\",\"code\":\"no_leader\",\"detail\":\"x\"}],\"failed\":1}")
                .answers(200, ONE);

        Ran ran = ashlar("{\"key\":\"a\",\"value\":\"MQ==\"}\n{\"key\":\"a\",\"value\":\"Mg==\"}\n");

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
