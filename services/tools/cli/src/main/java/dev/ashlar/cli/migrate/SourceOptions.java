package dev.ashlar.cli.migrate;

import java.net.URI;
import java.time.Duration;

/**
 * How the etcd is reached. A text that was not given is empty.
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
    /** Without the password. */
    @Override
    public String toString() {
        return url.toString();
    }
}
