package dev.ashlar.cli;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * Standard output or standard error of this process: UTF-8 in every locale, written line by line.
 *
 * <p>A {@link PrintStream} keeps a failed write to itself, so that a full disk would look like success. Here the
 * command ends at once, with {@link ExitCode#REFUSED}. When the reader of a pipe has gone, as {@code head} does when it
 * has seen enough, the command goes on to its own exit code; one that only shows things ends by
 * {@link Terminal#endUnread}.
 */
final class StandardStream extends OutputStream {
    private static final PrintStream OUT = text(new StandardStream(new FileOutputStream(FileDescriptor.out)));

    private final OutputStream to;

    StandardStream(OutputStream to) {
        this.to = to;
    }

    static PrintStream out() {
        return OUT;
    }

    /** Nobody could be told that standard error cannot be written. */
    static PrintStream err() {
        return text(new FileOutputStream(FileDescriptor.err));
    }

    private static PrintStream text(OutputStream to) {
        return new PrintStream(to, true, StandardCharsets.UTF_8);
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            to.write(bytes, offset, length);
        } catch (IOException failed) {
            String why = String.valueOf(failed.getMessage());
            // The system says it in the language of the user.
            if (why.contains("Broken pipe") || PipeReader.isGone()) {
                throw failed;
            }
            throw new CliException(
                    ExitCode.REFUSED,
                    "standard output could not be written to its end: " + why + ". The output is incomplete.");
        }
    }
}
