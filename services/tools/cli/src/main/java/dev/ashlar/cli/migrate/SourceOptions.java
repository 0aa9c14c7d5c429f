package dev.ashlar.cli.migrate;

import java.net.URI;
import java.time.Duration;

/**
 * Connection settings for the source etcd. Unset strings are empty.
 *
 * @param timeout how long a call is retried
 */
public record SourceOptions(
        URI url,
        String caFile,
        String certificateFile,
        String keyFile,
        String user,
        String password,
        Duration timeout) {
    /** Returns only the URL, so that the password is never printed. */
    @Override
    public String toString() {
        return url.toString();
    }
}
