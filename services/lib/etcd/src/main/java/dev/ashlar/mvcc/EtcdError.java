package dev.ashlar.mvcc;

/**
 * Errors of etcd's API. Its clients recognise an error by code and text, so both are those of etcd.
 */
public enum EtcdError {
    EMPTY_KEY(Code.INVALID_ARGUMENT, "etcdserver: key is not provided"),
    KEY_NOT_FOUND(Code.INVALID_ARGUMENT, "etcdserver: key not found"),
    VALUE_PROVIDED(Code.INVALID_ARGUMENT, "etcdserver: value is provided"),
    LEASE_PROVIDED(Code.INVALID_ARGUMENT, "etcdserver: lease is provided"),
    TOO_MANY_OPS(Code.INVALID_ARGUMENT, "etcdserver: too many operations in txn request"),
    DUPLICATE_KEY(Code.INVALID_ARGUMENT, "etcdserver: duplicate key given in txn request"),
    INVALID_SORT(Code.INVALID_ARGUMENT, "etcdserver: invalid sort option"),
    REQUEST_TOO_LARGE(Code.INVALID_ARGUMENT, "etcdserver: request is too large"),
    COMPACTED(Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted"),
    FUTURE_REVISION(Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision"),
    LEASE_NOT_FOUND(Code.NOT_FOUND, "etcdserver: requested lease not found"),
    LEASE_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: lease already exists"),
    LEASE_TTL_TOO_LARGE(Code.OUT_OF_RANGE, "etcdserver: too large lease TTL"),
    NO_SPACE(Code.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded"),
    TOO_MANY_REQUESTS(Code.RESOURCE_EXHAUSTED, "etcdserver: too many requests"),
    STOPPING(Code.UNAVAILABLE, "etcdserver: server stopped"),
    NO_LEADER(Code.UNAVAILABLE, "etcdserver: no leader"),
    /** {@link #NO_LEADER} for clients that did not ask for that error by the metadata {@code hasleader}. */
    LEADER_UNREACHABLE(
            Code.UNAVAILABLE,
            "ashlar: this store cannot reach a leader; nothing was changed. Try again, or ask another store"),
    STARTING(
            Code.UNAVAILABLE,
            "ashlar: this store is still starting, and waits for its declared keyspaces; nothing was changed. Try again"),
    DEADLINE_EXCEEDED(Code.DEADLINE_EXCEEDED, "context deadline exceeded"),
    CANCELED(Code.CANCELED, "context canceled"),
    TIMEOUT(Code.UNAVAILABLE, "etcdserver: request timed out"),
    INVALID_TOKEN(Code.UNAUTHENTICATED, "etcdserver: invalid auth token"),
    AUTH_FAILED(Code.INVALID_ARGUMENT, "etcdserver: authentication failed, invalid user ID or password"),
    PERMISSION_DENIED(Code.PERMISSION_DENIED, "etcdserver: permission denied"),
    NO_ROOT_USER(Code.FAILED_PRECONDITION, "etcdserver: root user does not exist"),
    NO_ROOT_ROLE(Code.FAILED_PRECONDITION, "etcdserver: root user does not have root role"),
    USER_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: user name already exists"),
    USER_EMPTY(Code.INVALID_ARGUMENT, "etcdserver: user name is empty"),
    USER_NOT_FOUND(Code.FAILED_PRECONDITION, "etcdserver: user name not found"),
    ROLE_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: role name already exists"),
    ROLE_EMPTY(Code.INVALID_ARGUMENT, "etcdserver: role name is empty"),
    ROLE_NOT_FOUND(Code.FAILED_PRECONDITION, "etcdserver: role name not found"),
    ROLE_NOT_GRANTED(Code.FAILED_PRECONDITION, "etcdserver: role is not granted to the user"),
    PERMISSION_NOT_GRANTED(Code.FAILED_PRECONDITION, "etcdserver: permission is not granted to the role"),
    INVALID_AUTH_MANAGEMENT(Code.INVALID_ARGUMENT, "etcdserver: invalid auth management"),
    AUTH_BY_CLUSTER(
            Code.FAILED_PRECONDITION,
            "ashlar: this cluster uses tokens, so etcd's authentication cannot be switched on or off"),
    AUTH_NOT_ENABLED(Code.FAILED_PRECONDITION, "etcdserver: authentication is not enabled"),
    NO_ELECTED(Code.UNKNOWN, "election: no leader"),
    NOT_ELECTED(Code.UNKNOWN, "election: not leader"),
    SESSION_EXPIRED(Code.UNKNOWN, "mutex: session is expired"),
    NOT_A_REQUEST(Code.INVALID_ARGUMENT, "ashlar: the request is not valid for this call"),
    NOT_SERVED(Code.UNIMPLEMENTED, "ashlar: this call of etcd's API is not served"),
    ALARM_NOT_RAISED(Code.UNIMPLEMENTED, "ashlar: clients cannot raise alarms; nothing was changed"),
    NOT_DEFRAGMENTED(
            Code.FAILED_PRECONDITION,
            "ashlar: the defragmentation did not finish, and no key was changed. Check the store's free disk space"
                    + " and its log, then try again"),
    ALARM_STAYS(
            Code.FAILED_PRECONDITION,
            "ashlar: the keyspace is still full, so NOSPACE stays. Delete keys and compact, or raise the quota; the alarm then"
                    + " clears itself"),
    STREAM_NOT_SORTED(Code.UNIMPLEMENTED, "RangeStream does not support custom sort orders"),
    STREAM_NOT_FILTERED(Code.UNIMPLEMENTED, "RangeStream does not support revision filters"),
    COMPRESSED(
            Code.UNIMPLEMENTED,
            "ashlar: the compression of the request is not supported; nothing was changed. Use `grpc-encoding: gzip`, or none"),
    NOT_POST(Code.INTERNAL, "ashlar: a gRPC request must have the method POST; nothing was changed"),
    NOT_GRPC(
            Code.INVALID_ARGUMENT,
            "ashlar: a gRPC request must have the content type application/grpc; nothing was changed"),
    BAD_TIMEOUT(Code.INVALID_ARGUMENT, "ashlar: grpc-timeout must be 1 to 8 digits and a unit; nothing was changed"),
    UNKNOWN_SERVICE(Code.NOT_FOUND, "unknown service"),
    FOREIGN_PAGE(
            Code.PERMISSION_DENIED,
            "ashlar: a web page of another origin may not use this cluster; nothing was changed."
                    + " Name the origin in ASHLAR_CORS_ORIGINS to permit it"),
    WATCH_INTERRUPTED(
            Code.UNAVAILABLE,
            "ashlar: a revision was compacted while its events were being sent; open the watch again"),
    /** From a leader of 0.7.0, in the first moments of a cluster. So is {@link #NO_KEY_TABLE}. */
    NOT_FINALIZED(
            Code.UNAVAILABLE,
            "ashlar: the leader has not adopted the cluster's data format yet; nothing was changed. Try again"),
    ANSWER_TOO_LARGE(
            Code.RESOURCE_EXHAUSTED,
            "ashlar: the response would be too large; nothing was changed. Ask for fewer keys with a limit"),
    TXN_READS_TOO_MUCH(
            Code.RESOURCE_EXHAUSTED,
            "ashlar: the ranges of a transaction may visit about 1000000 keys together, within 5 s; nothing was changed."
                    + " Use smaller ranges, or read them one by one at the same revision"),
    RANGE_INTERRUPTED(
            Code.UNAVAILABLE,
            "ashlar: the revision of a large response was compacted while it was read; nothing was changed. Try again"),
    TOO_MANY_KEYS(
            Code.RESOURCE_EXHAUSTED,
            "ashlar: one request may read or delete at most 50000 keys, and delete keys whose names take at most a"
                    + " twelfth of a store's heap; nothing was changed. Use smaller ranges"),
    MESSAGE_TOO_LARGE(
            Code.RESOURCE_EXHAUSTED, "grpc: received message larger than max (2097152 bytes); nothing was changed"),
    SNAPSHOT_BROKEN(Code.UNAVAILABLE, "ashlar: the snapshot was aborted and is not usable; request another one"),
    BEHIND(Code.UNAVAILABLE, "ashlar: this store cannot catch up with the leader; watch through another store"),
    NO_REPLICA(
            Code.UNAVAILABLE,
            "ashlar: this store has no replica of the keys, which this call needs; ask another store"),
    TOO_MANY_USERS(
            Code.RESOURCE_EXHAUSTED,
            "ashlar: users and roles take 1 MiB at most, and 16 MiB in all keyspaces; nothing was changed. Grant ranges instead of single keys"),
    RESTORING(
            Code.UNAVAILABLE,
            "ashlar: a backup is being restored; if that was interrupted, `ashlar status` shows how to finish it"),
    COPYING(
            Code.UNAVAILABLE,
            "ashlar: this keyspace is being migrated from etcd, and opens at the cutover; nothing was changed. If"
                    + " `ashlar migrate` was interrupted, repeat it"),
    NO_KEY_TABLE(
            Code.UNAVAILABLE, "ashlar: the leader does not have data format 4 yet; nothing was changed. Try again"),
    COPY_BEHIND(
            Code.FAILED_PRECONDITION,
            "ashlar: the revision of the keyspace is not below that of the etcd; nothing was changed. Use a new keyspace"),
    COPY_DIFFERS(
            Code.FAILED_PRECONDITION,
            "ashlar: a change of the etcd does not continue the copy, so the two differ. Discard the copy with"
                    + " `ashlar migrate --abort`, and migrate again"),
    /** The migration to data format 4 has not ended. Stores send the name to each other, so it must not change. */
    JOINING(Code.UNAVAILABLE, "ashlar: the cluster does not serve clients yet; nothing was changed. Try again later"),
    REVOKING(
            Code.UNAVAILABLE,
            "ashlar: the keyspace is deleting the keys of a large lease; nothing was changed. Try again in some seconds"),
    HAS_KEYS(
            Code.FAILED_PRECONDITION,
            "ashlar: the keyspace has other data, which stays as it is; delete the keyspace, or restore into a new cluster"),
    OTHER_RESTORE(
            Code.FAILED_PRECONDITION,
            "ashlar: the keyspace has other data, of an unfinished restore of another backup;"
                    + " `ashlar status` shows how to finish that"),
    NO_KEYSPACE(
            Code.NOT_FOUND,
            "ashlar: there is no such keyspace. Clients choose one by the first part of the host name, and"
                    + " `ashlar keyspace ls` lists them"),
    KEYSPACE_NOT_NAMED(
            Code.FAILED_PRECONDITION,
            "ashlar: this cluster requires a keyspace; nothing was changed. Use a host name that begins with the keyspace, or a"
                    + " token for one keyspace"),
    BAD_KEYSPACE_NAME(
            Code.INVALID_ARGUMENT,
            "ashlar: the name of a keyspace has 1 to 63 of a-z, 0-9 and '-', begins with a letter and does not end with '-'"),
    KEYSPACE_STAYS(Code.FAILED_PRECONDITION, "ashlar: the keyspace `default` cannot be deleted"),
    LOCK_HELD(
            Code.FAILED_PRECONDITION,
            "ashlar: a client of the HTTP API holds this lock in /v1/locks; nothing was changed. Try again later, or let"
                    + " both use a named keyspace, where they wait in one queue"),
    TOO_MANY_LEASES(
            Code.RESOURCE_EXHAUSTED,
            "ashlar: the keyspace has 100,000 leases, which is the limit; revoke some, or let keys share a lease"),
    TOO_MANY_KEYSPACES(
            Code.RESOURCE_EXHAUSTED,
            "ashlar: there are 5000 keyspaces already, which is the limit. Nothing was changed"),
    LOGIN_UNAVAILABLE(
            Code.UNAVAILABLE,
            "ashlar: this store cannot reach the issuer of the token; nothing was changed. Try again, or ask another store"),
    UNREADABLE(Code.INTERNAL, "ashlar: the store cannot read its data; see its log");

    /** Codes of gRPC. */
    public enum Code {
        CANCELED(1, 499),
        UNKNOWN(2, 500),
        INVALID_ARGUMENT(3, 400),
        DEADLINE_EXCEEDED(4, 504),
        NOT_FOUND(5, 404),
        PERMISSION_DENIED(7, 403),
        RESOURCE_EXHAUSTED(8, 429),
        FAILED_PRECONDITION(9, 400),
        OUT_OF_RANGE(11, 400),
        UNIMPLEMENTED(12, 501),
        INTERNAL(13, 500),
        UNAVAILABLE(14, 503),
        UNAUTHENTICATED(16, 401);

        private final int number;
        private final int httpStatus;

        Code(int number, int httpStatus) {
            this.number = number;
            this.httpStatus = httpStatus;
        }

        public int number() {
            return number;
        }

        /** Status with which etcd's JSON gateway responds. */
        public int httpStatus() {
            return httpStatus;
        }
    }

    private final Code code;
    private final String text;

    EtcdError(Code code, String text) {
        this.code = code;
        this.text = text;
    }

    public Code code() {
        return code;
    }

    public String text() {
        return text;
    }

    /** This error as an exception. */
    public EtcdException exception() {
        return new EtcdException(this, text);
    }

    /** This error with a sentence about the request. Not for errors on whose exact text etcd's clients act. */
    public EtcdException exception(String detail) {
        return new EtcdException(this, text + ". " + detail);
    }
}
