package dev.ashlar.cli.command;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.KeyPage;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Problem;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.syntax.Given;

/**
 * Iterates over a key listing in pages, by default of the server's maximum size: 10,000 items or 4 MiB. The pages are
 * one snapshot and omit no key, or the command fails.
 */
final class KeyPages {
    static final String SKIP = "--skip";
    static final String SKIP_HELP = "Leave out keys that a list cannot return, such as binary keys of etcd's API.";
    static final String NO_SNAPSHOT = "--no-snapshot";
    static final String NO_SNAPSHOT_HELP =
            "Read each page of keys at its own instant, so that no compaction ends a slow list.";

    /** What a listing may do instead of failing. */
    record Allowed(boolean omission, boolean noSnapshot) {
        static Allowed by(Given given) {
            return new Allowed(given.has(SKIP), given.has(NO_SNAPSHOT));
        }
    }

    private final ApiClient stores;
    private final Map<String, String> query;
    private final Allowed allowed;
    private int pageItems = Limits.SCAN_LIMIT_MAX;
    private long left;
    private boolean hasOmitted;
    private boolean hasSnapshots;

    /** Prepares a listing. {@code limit} is the maximum total number of keys, or null for all. */
    KeyPages(ApiClient stores, Map<String, String> query, Long limit, Allowed allowed) {
        this.stores = stores;
        this.query = new LinkedHashMap<>(query);
        this.left = limit == null ? Long.MAX_VALUE : limit;
        this.allowed = allowed;
    }

    /** The error for a listing that would lack a key. */
    static CliException omission() {
        return new CliException(
                ExitCode.REFUSED,
                "the list would lack a key of etcd's API: its name is not UTF-8 or has more than 1,024 bytes, or, until"
                        + " `ashlar finalize`, its value has more than 1 MiB. Nothing was changed. Add --skip to leave"
                        + " such keys out; etcdctl shows them, and `ashlar backup` saves them");
    }

    /** Limits the keys of the next pages. */
    void inPagesOf(int items) {
        pageItems = Math.min(items, Limits.SCAN_LIMIT_MAX);
    }

    /** Makes the next page begin at this key or later, in the same snapshot. */
    void skipTo(String key) {
        query.put("from", key);
    }

    /** Whether the listing left out keys that the HTTP API cannot return, such as binary keys from etcd clients. */
    boolean hasOmitted() {
        return hasOmitted;
    }

    /** Whether the cluster's lists are snapshots, and have values of any size. Known after the first page. */
    boolean hasSnapshots() {
        return hasSnapshots;
    }

    /**
     * Fetches the next page of keys, with their values if the query asks for them. The result is empty
     * at the end of the listing.
     */
    List<KeyPage.Key> next() throws InterruptedException {
        List<KeyPage.Key> keys = List.of();
        while (keys.isEmpty() && left > 0) {
            keys = read(send()).keys();
        }
        return keys;
    }

    /** Counts the keys of a listing without values. Stores of 0.7.0 cannot count, so they send the keys. */
    long count() throws InterruptedException {
        query.put("count", "true");
        long keys = 0;
        while (left > 0) {
            Answer response = send();
            if (response.status() == ErrorCode.INVALID_ARGUMENT.status()
                    && Problem.of(response).detail().contains("parameter 'count' is unknown")) {
                query.remove("count");
                response = send();
            }
            KeyPage page = read(response);
            keys += page.count() + page.keys().size();
        }
        return keys;
    }

    private Answer send() throws InterruptedException {
        query.put("limit", Long.toString(Math.min(left, pageItems)));
        return stores.send(Call.get("/v1/kv" + Paths.query(query)));
    }

    private KeyPage read(Answer response) {
        if (response.status() == ErrorCode.COMPACTED.status() && hasSnapshots) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "the keys were compacted or restored during the list, so it is incomplete. Nothing was changed. Run"
                            + " the command again, or add " + NO_SNAPSHOT + " if it may see half a transaction");
        }
        if (!response.ok()) {
            throw Problem.of(response);
        }
        KeyPage page = KeyPage.of(response);
        hasOmitted |= page.omits();
        if (hasOmitted && !allowed.omission()) {
            throw omission();
        }
        hasSnapshots |= page.isSnapshot();
        if (hasSnapshots && allowed.noSnapshot()) {
            // Not before: stores of 0.7.0 refuse the parameter.
            query.put("snapshot", "false");
        }
        String cursor = page.cursor();
        left = cursor.isEmpty() ? 0 : left - page.keys().size();
        query.put("cursor", cursor);
        return page;
    }
}
