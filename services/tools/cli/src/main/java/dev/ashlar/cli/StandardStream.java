package dev.ashlar.cli;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * Standard output or standard error of this process, in UTF-8 regardless of the locale, flushed line by line.
 *
 * <p>A {@link PrintStream} swallows write errors, so a full disk would look like success. Here, a failed write to
 * standard output ends the command at once with {@link ExitCode#REFUSED}. Only a broken pipe, as after {@code head} has
 * exited, is ignored: the command keeps running, unless it checks for that with {@link Terminal#endUnread}.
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

    /** Returns standard error. Its write errors are ignored, since there is nowhere to report them. */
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
            // The text "Broken pipe" may be localized, so also use poll(2) to check whether the pipe is closed.
            if (why.contains("Broken pipe") || PipeReader.isGone()) {
                throw failed;
            }
            throw new CliException(
                    ExitCode.REFUSED,
                    "standard output could not be written to its end: " + why + ". The output is incomplete.");
        }
    }
}
