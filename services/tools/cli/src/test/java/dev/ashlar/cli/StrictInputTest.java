package dev.ashlar.cli;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.Map;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** The command line takes its input as it is meant or refuses it, and shows stored text as text. */
class StrictInputTest {
    private final FakeStore store = new FakeStore();
    private final Map<String, String> env = Map.of("ASHLAR_ENDPOINT", store.url());

    @AfterEach
    void close() {
        store.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            put a                          | standard input is empty
            put a -                        | standard input is empty
            put a @-                       | standard input is empty
            get a --revision --ttl         | --revision and --ttl exclude
            ls --ttl --keys-only           | --ttl and --keys-only exclude
            ls --ttl --folders             | --ttl and --folders exclude
            history a --at 3 --limit 2     | --limit and --at exclude
            edit a --ttl 5s --no-ttl       | --ttl and --no-ttl exclude
            import - --check --dry-run     | --check and --dry-run exclude
            keyspace compact a --quota 1MiB | only for create
            context --remove               | the NAME of the context is missing
            get a --context=               | --context is empty
            get a --token-file=            | --token-file is empty
            get a --cacert ca.crt          | begins with https://
            migrate --dry-run --cutover    | --dry-run excludes --cutover
            get a -e 127.0.0.1:99999       | is not an endpoint
            get a -e 127.0.0.1:1#x         | is not an endpoint
            export --native                | --native needs --from
            dev --stores 0 --data=         | --data is empty
            """)
    void inputThatCannotBeFollowedIsRefused(String line, String cause) {
        store.answers(200, "{}");

        Ran ran = Ran.ashlar(env, "", line.split(" ", -1));

        assertThat(ran.err()).contains(cause);
        assertThat(ran.exit()).isEqualTo(2);
        assertThat(store.asked).isEmpty();
    }

    @Test
    void anEmptyArgumentIsAnEmptyValue() {
        store.answers(200, "{\"key\":\"a\",\"revision\":8,\"shard\":0}");

        assertThat(Ran.ashlar(env, "", "put", "a", "").exit()).isZero();
        assertThat(store.asked.getFirst().body()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            put a -        | value_too_large
            txn -          | value_too_large
            txn @/dev/zero | value_too_large
            get a --token-file /dev/zero  | of at most
            migrate --passwords /dev/zero | larger than 1 MiB
            import - --format env | larger than 16 MiB
            diff - --flatten      | larger than 16 MiB
            """)
    void endlessInputIsReadOnlyToItsLimit(String line, String cause) {
        InputStream endless = new InputStream() {
            private int count;

            @Override
            public int read() {
                if (++count > 17 << 20) {
                    throw new AssertionError("read beyond every limit");
                }
                return 'y';
            }

            @Override
            public int read(byte[] bytes, int offset, int length) {
                for (int i = 0; i < length; i++) {
                    bytes[offset + i] = (byte) read();
                }
                return length;
            }
        };
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(output, true, UTF_8);

        int exit = Main.run(new Terminal(endless, out, out, env, false), line.split(" ", -1));

        assertThat(output.toString(UTF_8)).contains(cause);
        assertThat(exit).isNotZero();
        assertThat(store.asked).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"export", "ls", "ls -o json", "locks", "locks -o json", "get a"})
    void controlCharactersReachNoTerminal(String line) {
        String text = "a" + (char) 0x7f + (char) 0x9b + (char) 0x202e + (char) 0x2066 + (char) 0x2028 + "ü";
        if (line.startsWith("get")) {
            store.refuses(403, "forbidden", text);
        } else {
            store.answers(200, "{\"items\":[{\"key\":\"%s\",\"name\":\"%s\",\"value\":\"\"}]}".formatted(text, text));
        }

        Ran ran = Ran.ashlar(env, "", line.split(" ", -1));

        assertThat(ran.out() + ran.err()).containsIgnoringCase("a\\u007f\\u009b\\u202e\\u2066\\u2028ü");
    }
}
