package dev.ashlar.coordinator.rollout.probe;

import io.vertx.core.http.HttpMethod;

import dev.ashlar.coordinator.rollout.verdict.StoreMetrics.Series;

/** The requests of the probes, with the labels under which a store counts them in {@code ashlar_requests_total}. */
enum Call {
    HTTP_GET("GET", "get", "get"),
    HTTP_PUT("PUT", "put", "put"),
    HTTP_LIST("GET", "list", "scan"),
    HTTP_TXN("POST", "txn", "txn"),
    HTTP_WATCH("GET", "watch", "watch"),
    HTTP_CLEAR("DELETE", "clear", "delete_range"),
    LIST_KEYSPACES("GET", "keyspaces", "other"),
    CREATE_KEYSPACE("PUT", "create", "other"),
    COMPACT_KEYSPACE("POST", "compact", "other"),
    DELETE_KEYSPACE("DELETE", "delete", "other"),
    ETCD_RANGE("etcd", "POST", "kv/range", "Range", "get"),
    ETCD_PUT("etcd", "POST", "kv/put", "Put", "put"),
    ETCD_TXN("etcd", "POST", "kv/txn", "Txn", "txn"),
    ETCD_WATCH("etcd", "POST", "watch", "Watch", "watch"),
    ETCD_GRANT("etcd", "POST", "lease/grant", "LeaseGrant", "other"),
    ETCD_KEEP_ALIVE("etcd", "POST", "lease/keepalive", "LeaseKeepAlive", "other"),
    ETCD_REVOKE("etcd", "POST", "lease/revoke", "LeaseRevoke", "other"),
    ETCD_LOCK("etcd", "POST", "lock/lock", "Lock", "lock");

    private final String api;
    private final String verb;
    private final String operation;
    private final String method;
    private final String kind;

    Call(String verb, String operation, String kind) {
        this("http", verb, operation, kind, kind);
    }

    Call(String api, String verb, String operation, String method, String kind) {
        this.api = api;
        this.verb = verb;
        this.operation = operation;
        this.method = method;
        this.kind = kind;
    }

    HttpMethod verb() {
        return HttpMethod.valueOf(verb);
    }

    /** The path of a call of etcd's JSON gateway. */
    String gatewayPath() {
        return "/v3/" + operation;
    }

    /** The name of the probe in a verdict, such as {@code etcd kv/put}. */
    String title() {
        return api + " " + operation;
    }

    /** The series of a response, as exactly as a verdict distinguishes outcomes. */
    Series series(int status) {
        String outcome =
                switch (status / 100) {
                    case 2 -> "ok";
                    case 4 -> status == 404 ? "not_found" : "refused";
                    default -> "error";
                };
        return new Series(api + " " + method, kind, outcome);
    }
}
