package dev.ashlar.access.filter;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import dev.ashlar.access.call.CallPath;
import dev.ashlar.access.call.HttpCall.InKeyspace;

/**
 * A request path that includes a keyspace, such as {@code /v1/keyspaces/team-a/kv/x}. The access filter and the routes
 * both use this parser, so that they agree on the keyspace and the key.
 *
 * @param keyspace the name as written in the path; not validated
 * @param plain path of the same call without a keyspace, such as {@code /v1/kv/x}
 */
public record KeyspacePath(String keyspace, String plain) {
    public static final String PREFIX = "/v1/keyspaces/";

    /** The path segments that may follow the name of a keyspace, such as {@code kv}. */
    private static final Set<String> CALLS = CallPath.all().stream()
            .filter(path -> path.inKeyspace() != InKeyspace.NO)
            .map(path -> path.template().split("/", -1)[2])
            .collect(Collectors.toUnmodifiableSet());

    /** Parses a request path. Returns empty if the path is null or does not address an endpoint within a keyspace. */
    public static Optional<KeyspacePath> of(String path) {
        int slash = path != null && path.startsWith(PREFIX) ? path.indexOf('/', PREFIX.length()) : -1;
        if (slash < 0) {
            return Optional.empty();
        }
        int end = path.indexOf('/', slash + 1);
        return CALLS.contains(path.substring(slash + 1, end < 0 ? path.length() : end))
                ? Optional.of(new KeyspacePath(path.substring(PREFIX.length(), slash), "/v1" + path.substring(slash)))
                : Optional.empty();
    }

    /**
     * Removes {@code /keyspaces/NAME} from the path of an endpoint within a keyspace. Returns other paths unchanged.
     */
    public static String plain(String path) {
        return of(path).map(KeyspacePath::plain).orElse(path);
    }

    /** Inserts a keyspace into a path: {@code /v1/txn} becomes {@code /v1/keyspaces/NAME/txn}. */
    public static String in(String keyspace, String plain) {
        return PREFIX + keyspace + plain.substring("/v1".length());
    }
}
