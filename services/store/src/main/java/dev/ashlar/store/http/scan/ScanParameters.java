package dev.ashlar.store.http.scan;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.ashlar.common.Limits;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.store.kv.scan.ScanCursor;
import dev.ashlar.store.kv.scan.ScanRequest;

/** Converts between a {@link ScanRequest} and the query of a URL. Pure. */
final class ScanParameters {
    private static final Set<String> OF_CLIENTS = known("snapshot", "skip", "count");
    private static final Set<String> OF_PEERS = known("revision");

    /**
     * A client's request for a list.
     *
     * @param wantsSnapshot false if each page may have the keys of its own instant
     * @param skips whether a stream may omit keys
     * @param counts whether the response has the number of the keys in place of the keys
     */
    record Query(ScanRequest scan, Optional<ScanCursor> cursor, boolean wantsSnapshot, boolean skips, boolean counts) {}

    private ScanParameters() {}

    private static Set<String> known(String... own) {
        return Stream.concat(
                        Stream.of("prefix", "from", "to", "limit", "cursor", "keys_only", "reverse", "restore"),
                        Stream.of(own))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Parses a client's query. Throws {@code invalid_argument} with the name of an invalid parameter. */
    static Query parseList(String rawQuery) {
        QueryString query = QueryString.parse(rawQuery, OF_CLIENTS);
        Optional<ScanCursor> cursor = cursor(query);
        ScanRequest scan = scan(query, cursor);
        // The writes of a restore take no revisions.
        boolean wantsSnapshot = (!query.has("snapshot") || query.flag("snapshot")) && !scan.isOfRestore();
        return new Query(scan, cursor, wantsSnapshot, query.flag("skip"), query.flag("count"));
    }

    /** Parses the query that {@link #format} has written. */
    static ScanRequest parse(String rawQuery) {
        QueryString query = QueryString.parse(rawQuery, OF_PEERS);
        ScanRequest scan = scan(query, cursor(query));
        return query.has("revision") ? scan.at(query.number("revision", 0, Long.MAX_VALUE, 0)) : scan;
    }

    private static Optional<ScanCursor> cursor(QueryString query) {
        return query.get("cursor")
                .filter(text -> !text.isEmpty())
                .map(text -> ScanCursor.decode(text, query.flag("reverse")));
    }

    private static ScanRequest scan(QueryString query, Optional<ScanCursor> cursor) {
        return new ScanRequest(
                query.text("prefix"),
                query.text("from"),
                query.text("to"),
                query.number("limit", 1, Limits.SCAN_LIMIT_MAX, Limits.SCAN_LIMIT_DEFAULT),
                query.flag("reverse"),
                query.flag("keys_only"),
                cursor.map(ScanCursor::afterKey),
                query.flag("restore"),
                OptionalLong.empty(),
                false);
    }

    /** Formats the query of a scan that is forwarded to another store. */
    static String format(ScanRequest request) {
        StringBuilder out = new StringBuilder("limit=").append(request.limit());
        add(out, "prefix", request.prefix());
        add(out, "from", request.from());
        add(out, "to", request.to());
        if (request.reverse()) {
            out.append("&reverse=true");
        }
        if (request.keysOnly()) {
            out.append("&keys_only=true");
        }
        if (request.isOfRestore()) {
            out.append("&restore=true");
        }
        request.revision().ifPresent(revision -> out.append("&revision=").append(revision));
        request.afterKey().ifPresent(key -> add(out, "cursor", new ScanCursor(key, request.reverse()).encode()));
        return out.toString();
    }

    private static void add(StringBuilder out, String name, String value) {
        if (!value.isEmpty()) {
            out.append('&').append(name).append('=').append(URLEncoder.encode(value, StandardCharsets.UTF_8));
        }
    }
}
