package dev.ashlar.cli.bulk;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class LineReaderTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5, 100})
    void linesDoNotDependOnWhereBlocksEnd(int blockChars) throws IOException {
        String text = "one\r\n\ntwo\rthree\n\r\r\nlast";
        LineReader in = new LineReader(new StringReader(text) {
            @Override
            public int read(char[] into, int offset, int length) throws IOException {
                return super.read(into, offset, Math.min(length, blockChars));
            }
        });

        List<String> lines = new ArrayList<>();
        while (!in.endedWithinLine()) {
            lines.add(in.line(100));
        }

        assertThat(lines).isEqualTo(text.lines().toList());
    }

    @Test
    void aLineAboveTheLimitIsNotReadWhole() throws IOException {
        LineReader in = new LineReader(new StringReader("x".repeat(1 << 20)));

        assertThat(in.line(20_000).length()).isBetween(20_001, 40_000);
    }
}
