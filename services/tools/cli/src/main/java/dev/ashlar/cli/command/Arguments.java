package dev.ashlar.cli.command;

import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.regex.Pattern;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Durations;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.FileTrouble;
import dev.ashlar.client.WriteOptions;
import dev.ashlar.common.Limits;

/** Checks of arguments that several commands share; what is wrong here is a wrong command line and is never sent. */
final class Arguments {
    private static final Pattern NO_SUCH_FILE = Pattern.compile("error[=:] ?2\\b");

    private Arguments() {}

    /** The failure of a command that the user wanted to run; nothing has run. */
    static CliException notStarted(IOException failure) {
        // The number of the system's error says more than its text, which is in the user's language.
        boolean missing =
                NO_SUCH_FILE.matcher(String.valueOf(failure.getMessage())).find();
        return new CliException(
                missing ? ExitCode.NO_COMMAND : ExitCode.NOT_EXECUTABLE,
                "the command cannot be started: " + FileTrouble.of(failure));
    }

    /** Milliseconds as a duration in seconds, rounded up. */
    static String seconds(long ms) {
        return (ms + 999) / 1_000 + "s";
    }

    /** The same terms with the time to live that {@code --ttl} gives, which may be null. */
    static WriteOptions withTtl(WriteOptions options, String ttl) {
        if (ttl == null) {
            return options;
        }
        long ms = Durations.ms("--ttl", ttl);
        if (ms < Limits.TTL_MS_MIN || ms > Limits.TTL_MS_MAX) {
            throw new CliException(ExitCode.USAGE, "--ttl must be 1s to 365d, not " + ttl + "; nothing was written");
        }
        return options.ttl(Duration.ofMillis(ms));
    }

    /** Terms of a write that several commands share; {@code ifRevision} may be null. */
    static WriteOptions writeOptions(String idempotencyKey, Long ifRevision) {
        // Without a key, the client chooses one for the writes that take it.
        WriteOptions options = idempotencyKey == null
                ? WriteOptions.NONE
                : WriteOptions.NONE.idempotencyKey(idempotencyKey(idempotencyKey));
        if (ifRevision == null) {
            return options;
        }
        if (ifRevision < 1) {
            throw new CliException(ExitCode.USAGE, "--if-revision takes a revision from 1, not " + ifRevision);
        }
        return options.ifRevision(ifRevision);
    }

    /** The given idempotency key or a random one: every write carries one, so that it may be sent again. */
    static String idempotencyKey(String given) {
        if (given == null) {
            return UUID.randomUUID().toString();
        }
        if (given.isEmpty()
                || given.length() > Limits.IDEMPOTENCY_KEY_BYTES_MAX
                || given.chars().anyMatch(c -> c < 0x21 || c > 0x7e)) {
            throw new CliException(
                    ExitCode.USAGE,
                    "--idempotency-key takes 1 to " + Limits.IDEMPOTENCY_KEY_BYTES_MAX
                            + " visible ASCII characters without spaces");
        }
        return given;
    }
}
