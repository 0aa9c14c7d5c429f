package dev.ashlar.cli;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class StandardStreamTest {
    private static final String LIST =
            "{\"items\":[{\"key\":\"a\",\"value\":\"MQ==\",\"revision\":1}],\"cursor\":null}";

    private final FakeStore store = new FakeStore();

    @AfterEach
    void close() {
        store.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"get a", "get a -o json", "ls", "ls -o json", "ls --keys-only", "help", "version", "get --help"})
    void outputThatCannotBeWrittenIsAnError(String line) {
        store.answers(200, LIST);

        Ran ran = into(failing("No space left on device"), line + " -e " + store.url());

        assertThat(ran.exit()).isEqualTo(3);
        assertThat(ran.err()).contains("No space left on device", "incomplete").hasLineCount(1);
    }

    @Test
    void aReaderThatHasSeenEnoughEndsAWatchWithoutAWord() {
        store.answers(200, "id: c1\nevent: put\ndata: {\"key\":\"a\",\"revision\":1,\"value\":\"MQ==\"}\n\n");

        Ran ran = into(failing("Broken pipe"), "watch -e " + store.url());

        assertThat(ran.exit()).isZero();
        assertThat(ran.err()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"get a", "ls", "ls --folders", "ls -o json", "export", "help"})
    void aReaderThatHasSeenEnoughIsNoError(String line) {
        store.answers(200, LIST.replace("null", "\"more\""));

        Ran ran = into(failing("Broken pipe"), line + " -e " + store.url());

        assertThat(ran.exit()).isZero();
        assertThat(ran.err()).isEmpty();
        assertThat(store.asked).hasSizeLessThan(2);
    }

    @Test
    void anAnswerStaysNoWhenNobodyReadsIt() {
        store.answers(200, "{\"verdict\":\"wait\",\"reasons\":[\"a\",\"b\"]}");

        assertThat(into(failing("Broken pipe"), "gate store-1 --coordinator " + store.url())
                        .exit())
                .isEqualTo(1);
    }

    private static OutputStream failing(String why) {
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                throw new IOException(why);
            }
        };
    }

    private static Ran into(OutputStream out, String line) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(
                new ByteArrayInputStream(new byte[0]),
                new PrintStream(new StandardStream(out), true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                Map.of(),
                false);
        int exit = Main.run(terminal, line.split(" ", -1));
        return new Ran(exit, "", err.toString(StandardCharsets.UTF_8));
    }
}
