package dev.ashlar.cli.command;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.FileTrouble;
import dev.ashlar.client.WriteOptions;
import dev.ashlar.client.http.IdempotencyKeys;
import dev.ashlar.common.Limits;
import dev.ashlar.common.query.Durations;
import dev.ashlar.common.syntax.Given;

/** Argument checks that several commands share. A failed check is a usage error, and no request is sent. */
final class Arguments {
    private static final Pattern NO_SUCH_FILE = Pattern.compile("error[=:] ?2\\b");

    private Arguments() {}

    /** Converts the failure to start a user's command into an error with the exit code that a shell would use. */
    static CliException notStarted(IOException failure) {
        // Detect a missing executable by its errno (2, ENOENT), since the error text may be localized.
        boolean missing =
                NO_SUCH_FILE.matcher(String.valueOf(failure.getMessage())).find();
        return new CliException(
                missing ? ExitCode.NO_COMMAND : ExitCode.NOT_EXECUTABLE,
                "the command cannot be started: " + FileTrouble.of(failure));
    }

    /** Formats milliseconds as whole seconds, rounded up, such as "28s". */
    static String seconds(long ms) {
        return (ms + 999) / 1_000 + "s";
    }

    /** Adds the value of {@code --ttl} to the write options, unless it is null. */
    static WriteOptions withTtl(WriteOptions options, String ttl) {
        if (ttl == null) {
            return options;
        }
        long ms = Durations.parseMs("--ttl", ttl, Limits.TTL_MS_MIN, Limits.TTL_MS_MAX);
        return options.ttl(Duration.ofMillis(ms));
    }

    /** Builds write options from {@code --idempotency-key} and {@code --if-revision}. Either may be null. */
    static WriteOptions writeOptions(String idempotencyKey, Long ifRevision) {
        // No default for --idempotency-key is needed here: the Java client generates a key where a write needs one.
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

    /** Returns the headers for {@code --idempotency-key}, or for a new key if it is null, so that retries are safe. */
    static Map<String, String> idempotencyHeaders(String given) {
        return given == null ? IdempotencyKeys.headers() : IdempotencyKeys.headers(idempotencyKey(given));
    }

    private static String idempotencyKey(String given) {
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

    /** Refuses {@code option} together with any of {@code others}, since the command could follow only one of them. */
    static void exclude(Given given, String option, String... others) {
        for (String other : others) {
            if (given.has(option) && given.has(other)) {
                throw new CliException(ExitCode.USAGE, option + " and " + other + " exclude each other");
            }
        }
    }

    /** Reads a value, and fails as soon as it exceeds the size limit, however long the input is. */
    static byte[] value(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(Limits.VALUE_BYTES_MAX + 1);
        if (bytes.length > Limits.VALUE_BYTES_MAX) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "value_too_large: a value has at most " + Limits.VALUE_BYTES_MAX
                            + " bytes. Split it, or keep it elsewhere and store its address.");
        }
        return bytes;
    }
}
