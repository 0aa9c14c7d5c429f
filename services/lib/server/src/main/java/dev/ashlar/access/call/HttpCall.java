package dev.ashlar.access.call;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import static dev.ashlar.access.call.HttpCall.AdmissionClass.LARGE;
import static dev.ashlar.access.call.HttpCall.AdmissionClass.LONG;
import static dev.ashlar.access.call.HttpCall.AdmissionClass.RENEWAL;
import static dev.ashlar.access.call.HttpCall.AdmissionClass.SHORT;
import static dev.ashlar.access.call.HttpCall.AdmissionClass.SHORT_UNLESS_STREAMED;
import static dev.ashlar.access.call.HttpCall.AdmissionClass.SHORT_UNLESS_WAITING;

/**
 * The endpoints ("calls") of the HTTP APIs, one constant each, with its HTTP methods, path and required permission. A
 * store's call also has a metrics label, an admission class (which load limits apply), and its availability in
 * keyspaces. A coordinator's call has its kind of response and its query parameters. Routes, access rules, metrics and
 * admission control are derived from this table.
 *
 * <p>A request gets the first constant whose path matches, so specific paths precede general ones, and frequent calls
 * come first. Constants with the same path must agree on the admission class and the availability in keyspaces; see
 * {@link CallPath}.
 */
public enum HttpCall {
    GET_KEY("GET HEAD", "/v1/kv/{key}", Needs.READ_KEY, Kind.GET, SHORT_UNLESS_WAITING, InKeyspace.ALSO),
    PUT_KEY("PUT", "/v1/kv/{key}", Needs.WRITE_KEY, Kind.PUT, SHORT_UNLESS_WAITING, InKeyspace.ALSO),
    DELETE_KEY("DELETE", "/v1/kv/{key}", Needs.WRITE_KEY, Kind.DELETE, SHORT_UNLESS_WAITING, InKeyspace.ALSO),

    /** A batch of commands that another store forwards to the leader. Admission control counts it as one request. */
    FORWARDED_COMMANDS("POST", "/internal/{shard}/commands", Needs.PEER, Kind.OTHER, SHORT, InKeyspace.NO),
    /** Catch-all for the cluster-internal endpoints below {@code /internal/}. Their routes declare the exact paths. */
    INTERNAL("GET HEAD POST PUT DELETE", "/internal/{call}", Needs.PEER, Kind.OTHER, LONG, InKeyspace.NO),

    SCAN("GET HEAD", "/v1/kv", Needs.READ_PREFIX, Kind.SCAN, LONG, InKeyspace.ALSO),
    DELETE_RANGE("DELETE", "/v1/kv", Needs.WRITE_PREFIX, Kind.DELETE_RANGE, LONG, InKeyspace.ALSO),
    RENEW_TTL("POST", "/v1/ttl/{key}", Needs.WRITE_KEY, Kind.OTHER, RENEWAL, InKeyspace.ALSO),
    BATCH("POST", "/v1/batch", Needs.ANY_TOKEN, Kind.BATCH, SHORT_UNLESS_STREAMED, InKeyspace.ALSO),
    TXN("POST", "/v1/txn", Needs.ANY_TOKEN, Kind.TXN, SHORT, InKeyspace.ALSO),
    WATCH("GET HEAD", "/v1/watch", Needs.READ_PREFIX, Kind.WATCH, LONG, InKeyspace.ALSO),
    HISTORY("GET HEAD", "/v1/history", Needs.READ_PREFIX, Kind.OTHER, LARGE, InKeyspace.ALSO),

    LIST_LOCKS("GET HEAD", "/v1/locks", Needs.READ_PREFIX, Kind.LOCK, LARGE, InKeyspace.ALSO),
    GET_LOCK("GET HEAD", "/v1/locks/{name}", Needs.READ_KEY, Kind.LOCK, LONG, InKeyspace.ALSO),
    CHANGE_LOCK("POST DELETE", "/v1/locks/{name}", Needs.WRITE_KEY, Kind.LOCK, LONG, InKeyspace.ALSO),

    GRANT_LEASE("POST", "/v1/leases", Needs.ANY_TOKEN, Kind.OTHER, SHORT, InKeyspace.ONLY),
    RENEW_LEASE("POST", "/v1/leases/{id}/renew", Needs.ANY_TOKEN, Kind.OTHER, RENEWAL, InKeyspace.ONLY),
    GET_LEASE("GET HEAD", "/v1/leases/{id}", Needs.ANY_TOKEN, Kind.OTHER, SHORT, InKeyspace.ONLY),
    REVOKE_LEASE("DELETE", "/v1/leases/{id}", Needs.ANY_TOKEN, Kind.OTHER, SHORT, InKeyspace.ONLY),

    CLUSTER("GET HEAD", "/v1/cluster", Needs.ANY_TOKEN),
    LIST_KEYSPACES("GET HEAD", "/v1/keyspaces", Needs.ANY_TOKEN),
    COMPACT_KEYSPACE("POST", "/v1/keyspaces/{name}/compact", Needs.ADMIN),
    RESTORE_ROWS("POST", "/v1/keyspaces/{name}/rows", Needs.ADMIN),
    COPY_KEYSPACE("POST", "/v1/keyspaces/{name}/copy", Needs.ADMIN),
    CHANGE_KEYSPACE("PUT DELETE", "/v1/keyspaces/{name}", Needs.ADMIN),

    BACKUP("GET HEAD", "/v1/backup", Needs.ADMIN),
    RAISE_REVISION("POST", "/v1/revision", Needs.ADMIN),
    CLOSE_OR_OPEN_KEYS("PUT POST", "/v1/restore", Needs.ADMIN),
    SEED("GET PUT DELETE", "/v1/seed", Needs.ADMIN),
    ARCHIVE_REPORT("PUT", "/v1/archive", Needs.ADMIN),
    ARCHIVE_MARK("GET", "/v1/archive/marks/{shard}", Needs.ADMIN),
    ARCHIVE_ENTRIES("GET", "/v1/archive/entries/{shard}", Needs.ADMIN),
    ARCHIVE_CHECKPOINT("GET", "/v1/archive/checkpoints/{shard}", Needs.ADMIN),

    // The coordinators' calls. The dashboard's files need no token, since they contain nothing about the cluster.
    DASHBOARD("GET HEAD", "/", Needs.NOTHING, Response.FILE, ""),
    DASHBOARD_INDEX("GET HEAD", "/index.html", Needs.NOTHING, Response.FILE, ""),
    DASHBOARD_FILE("GET HEAD", "/dashboard/{file}", Needs.NOTHING, Response.FILE, ""),

    RELAY_KEY("GET HEAD PUT DELETE", "/v1/kv/{key}", Needs.ANY_TOKEN, Response.RELAYED, ""),
    RELAY_RANGE("GET HEAD DELETE", "/v1/kv", Needs.ANY_TOKEN, Response.RELAYED, ""),
    RELAY_BATCH("POST", "/v1/batch", Needs.ANY_TOKEN, Response.RELAYED, ""),
    RELAY_HISTORY("GET HEAD", "/v1/history", Needs.ANY_TOKEN, Response.RELAYED, ""),
    RELAY_LOCKS("GET HEAD", "/v1/locks", Needs.ANY_TOKEN, Response.RELAYED, ""),
    RELAY_LOCK("GET HEAD DELETE", "/v1/locks/{name}", Needs.ANY_TOKEN, Response.RELAYED, ""),
    RELAY_KEYSPACES("GET HEAD", "/v1/keyspaces", Needs.ANY_TOKEN, Response.RELAYED, ""),

    /** Takes {@code live} as a store does. A coordinator's view is always live. */
    COORDINATOR_CLUSTER("GET HEAD", "/v1/cluster", Needs.ANY_TOKEN, Response.JSON, "live timeline"),
    EVENTS("GET HEAD", "/v1/events", Needs.ANY_TOKEN, Response.JSON, "after limit"),
    EVENT_STREAM("GET HEAD", "/v1/events/stream", Needs.ANY_TOKEN, Response.EVENTS, "after"),
    GATE("GET HEAD", "/v1/gate", Needs.ANY_TOKEN, Response.JSON, "statefulset ordinal"),
    COORDINATOR_BACKUP("GET HEAD", "/v1/backup", Needs.ADMIN, Response.BACKUP, "compact exclude_keyspaces"),
    DRAIN("POST", "/v1/stores/{name}/drain", Needs.ADMIN, Response.JSON, ""),
    UNDRAIN("POST", "/v1/stores/{name}/undrain", Needs.ADMIN, Response.JSON, ""),
    DECOMMISSION("POST", "/v1/stores/{name}/decommission", Needs.ADMIN, Response.JSON, ""),
    TRANSFER("POST", "/v1/shards/{id}/transfer", Needs.ADMIN, Response.JSON, ""),
    FINALIZE("GET HEAD POST", "/v1/finalize", Needs.ADMIN, Response.JSON, "");

    /** How a coordinator responds to a call. */
    public enum Response {
        JSON,
        /** A stream of server-sent events. */
        EVENTS,
        /** A streamed backup. */
        BACKUP,
        /** A static file, whose query has no meaning. */
        FILE,
        /** The response of a store, which checks the caller's rights to the keys, and the query. */
        RELAYED,
        /** Marks a store's call. */
        NONE
    }

    /**
     * The permission that a token needs to call an endpoint. A request within a keyspace is checked against the token's
     * permissions for that keyspace.
     */
    public enum Needs {
        /** Requires read access to the key or lock that is named at the end of the path. */
        READ_KEY,
        WRITE_KEY,
        /**
         * The token must have read access to the keys that the query parameter {@code prefix} or {@code key} selects.
         */
        READ_PREFIX,
        WRITE_PREFIX,
        /**
         * Requires any valid token. The handler then checks the token's rights itself: to the keys in the request body,
         * to a lease, or to the items of a listing.
         */
        ANY_TOKEN,
        ADMIN,
        PEER,
        /** Requires no token. */
        NOTHING
    }

    /**
     * Whether an endpoint's requests count towards the limit on concurrent requests. Short-lived requests do, until
     * their response ends.
     */
    public enum AdmissionClass {
        SHORT,
        /**
         * Marks an endpoint whose requests count towards the concurrency limit, unless the query parameter {@code wait}
         * asks for a long poll.
         */
        SHORT_UNLESS_WAITING,
        /**
         * Marks an endpoint whose requests count towards the concurrency limit, unless the body is a stream of JSON
         * lines, which may stay open for a long time.
         */
        SHORT_UNLESS_STREAMED,
        /**
         * A possibly long-running request, such as a watch or scan. It does not count towards the limit on concurrent
         * requests; its handler has limits of its own.
         */
        LONG,
        /**
         * A request whose response may be large. It does not count towards the limit on concurrent requests, but is
         * refused while the memory budget for responses is used up.
         */
        LARGE,
        /**
         * The renewal of a lease or a ttl. Exempt from its keyspace's request limits: otherwise heavy traffic in the keyspace could
         * cause renewals to be refused, and leases to expire.
         */
        RENEWAL
    }

    /** Whether an endpoint is available within a keyspace, that is, below {@code /v1/keyspaces/{name}}. */
    public enum InKeyspace {
        NO,
        /** The endpoint is served both directly below {@code /v1} and below {@code /v1/keyspaces/NAME}. */
        ALSO,
        /**
         * The endpoint is served only below {@code /v1/keyspaces/NAME}. A request that names no keyspace gets an error
         * that says so.
         */
        ONLY
    }

    private final String methods;
    private final String path;
    private final Needs needs;
    private final Kind kind;
    private final AdmissionClass admission;
    private final InKeyspace inKeyspace;
    private final Response response;
    private final String parameters;

    /** Declares an administrative endpoint, which is exempt from the concurrency limit and has no per-keyspace URL. */
    HttpCall(String methods, String path, Needs needs) {
        this(methods, path, needs, Kind.OTHER, LONG, InKeyspace.NO);
    }

    HttpCall(String methods, String path, Needs needs, Kind kind, AdmissionClass admission, InKeyspace inKeyspace) {
        this(methods, path, needs, kind, admission, inKeyspace, Response.NONE, "");
    }

    /** Declares a call of the coordinators. Spaces separate its query parameters. */
    HttpCall(String methods, String path, Needs needs, Response response, String parameters) {
        this(methods, path, needs, Kind.OTHER, LONG, InKeyspace.NO, response, parameters);
    }

    HttpCall(
            String methods,
            String path,
            Needs needs,
            Kind kind,
            AdmissionClass admission,
            InKeyspace inKeyspace,
            Response response,
            String parameters) {
        this.methods = methods;
        this.path = path;
        this.needs = needs;
        this.kind = kind;
        this.admission = admission;
        this.inKeyspace = inKeyspace;
        this.response = response;
        this.parameters = parameters;
    }

    public static List<HttpCall> ofStores() {
        return Stream.of(values())
                .filter(call -> call.response == Response.NONE)
                .toList();
    }

    /** The coordinators' calls, apart from those below {@code /internal/}, which are as {@link #INTERNAL}. */
    public static List<HttpCall> ofCoordinators() {
        return Stream.of(values())
                .filter(call -> call.response != Response.NONE)
                .toList();
    }

    public Response response() {
        return response;
    }

    /** The query parameters of a coordinator's call. A store's handlers name their own. */
    public Set<String> parameters() {
        return parameters.isEmpty() ? Set.of() : Set.of(parameters.split(" "));
    }

    public List<String> methods() {
        return List.of(methods.split(" "));
    }

    /**
     * The path template in OpenAPI syntax, with any {@code /keyspaces/NAME} scope left out: {@code /v1/leases/{id}}
     * stands for {@code /v1/keyspaces/NAME/leases/{id}}.
     */
    public String path() {
        return path;
    }

    public Needs needs() {
        return needs;
    }

    Kind kind() {
        return kind;
    }

    AdmissionClass admission() {
        return admission;
    }

    InKeyspace inKeyspace() {
        return inKeyspace;
    }
}
