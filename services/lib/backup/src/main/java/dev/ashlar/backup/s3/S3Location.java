package dev.ashlar.backup.s3;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;

/**
 * An object or a folder in a bucket.
 *
 * @param server URL of the server; empty for the one that the AWS settings name
 * @param key key of an object, or the prefix of a folder, which is empty or ends with a slash
 */
public record S3Location(Optional<URI> server, String bucket, String key) {
    private static final String SCHEME = "s3://";

    /** Whether a file argument names a location in S3. */
    public static boolean isS3(String text) {
        return text.startsWith(SCHEME);
    }

    /** Parses {@code s3://BUCKET/KEY}, whose key is literal as in the AWS CLI, or {@code https://HOST/BUCKET/KEY}. */
    public static S3Location parse(String text) throws IOException {
        if (isS3(text)) {
            return of(Optional.empty(), text.substring(SCHEME.length()), text);
        }
        URI url = url(text).orElseThrow(() -> malformed(text));
        if (url.getHost().matches(".+\\.s3[.-](.+\\.)?amazonaws\\.com")) {
            throw new IOException(text + " has the bucket in its host name; write s3://BUCKET/PREFIX");
        }
        return of(Optional.of(url.resolve("/")), url.getPath().replaceFirst("^/", ""), text);
    }

    /** The text as an http or https URL, unless it is something else or has more than a host and a path. */
    static Optional<URI> url(String text) {
        try {
            URI url = new URI(text);
            boolean isHttp = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
            return isHttp && url.getHost() != null && url.getUserInfo() == null && url.getQuery() == null
                    ? Optional.of(url)
                    : Optional.empty();
        } catch (URISyntaxException malformed) {
            return Optional.empty();
        }
    }

    private static S3Location of(Optional<URI> server, String path, String text) throws IOException {
        String[] parts = path.split("/", 2);
        if (!parts[0].matches("[\\w.-]+")) {
            throw malformed(text);
        }
        return new S3Location(server, parts[0], parts.length == 1 ? "" : parts[1]);
    }

    private static IOException malformed(String text) {
        return new IOException(text + " is neither s3://BUCKET/PREFIX nor https://HOST/BUCKET/PREFIX");
    }

    /** This location, with its whole key as the prefix of a folder. */
    public S3Location asFolder() {
        String prefix = key.replaceAll("/+$", "");
        return new S3Location(server, bucket, prefix.isEmpty() ? "" : prefix + "/");
    }

    /** The key up to its last slash. */
    public String folder() {
        return key.substring(0, key.lastIndexOf('/') + 1);
    }

    /** The key after its last slash; empty for a folder. */
    public String name() {
        return key.substring(folder().length());
    }

    /** The address of an object in the folder, for messages. */
    public String address(String name) {
        return server.map(URI::toString).orElse(SCHEME) + bucket + "/" + folder() + name;
    }
}
