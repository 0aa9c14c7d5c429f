package dev.ashlar.cli.output;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Buffer for many lines of standard output, which encodes and writes them in blocks. The caller flushes it. */
public final class OutputLines {
    private static final int BLOCK_CHARS = 32 << 10;

    private final PrintStream out;
    private final StringBuilder block = new StringBuilder();

    public OutputLines(PrintStream out) {
        this.out = out;
    }

    public void add(String line) {
        if (block.append(line).append(System.lineSeparator()).length() >= BLOCK_CHARS) {
            flush();
        }
    }

    public void flush() {
        byte[] bytes = block.toString().getBytes(StandardCharsets.UTF_8);
        block.setLength(0);
        out.write(bytes, 0, bytes.length);
        out.flush();
    }
}
