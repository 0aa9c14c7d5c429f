package dev.ashlar.client.http;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.common.error.ErrorCode;

/**
 * A bearer token in a file that may be replaced, such as a projected token or a mounted Secret. While the file is missing or has no token,
 * the last token stays in use. Thread-safe.
 */
public final class TokenFile implements TokenSource {
    private static final long REREAD_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int BYTES_MAX = 16 << 10;

    private final Path path;
    private volatile String token;
    private volatile long readNanos = System.nanoTime();

    /** @param token what the caller has read from the file */
    public TokenFile(Path path, String token) {
        this.path = path;
        this.token = token;
    }

    /** Reads the first token, or throws {@link AshlarException}. */
    public static TokenFile open(Path path) {
        try {
            return new TokenFile(path, read(path));
        } catch (IOException unreadable) {
            throw AshlarException.notSent(
                    ErrorCode.INVALID_ARGUMENT, "the token file " + path + " cannot be used: " + unreadable);
        }
    }

    /** The token that the file had at most a second ago. */
    @Override
    public String current() {
        return System.nanoTime() - readNanos < REREAD_NANOS ? token : reread();
    }

    @Override
    public String after(String refused) {
        return reread();
    }

    private synchronized String reread() {
        readNanos = System.nanoTime();
        try {
            // A pipe can be read only once.
            if (Files.isRegularFile(path)) {
                token = read(path);
            }
        } catch (IOException beingReplaced) {
            // The stores decide whether the last token is still valid.
        }
        return token;
    }

    private static String read(Path path) throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            String text = new String(bytes, StandardCharsets.UTF_8).strip();
            if (bytes.length > BYTES_MAX || !text.matches("[ -~]+")) {
                throw new IOException("it must have one line of printable ASCII, of at most " + BYTES_MAX + " bytes");
            }
            return text;
        }
    }
}
