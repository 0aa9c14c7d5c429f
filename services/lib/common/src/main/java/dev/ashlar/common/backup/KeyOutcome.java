package dev.ashlar.common.backup;

/** The result for one key of a backup that is written into a keyspace in use. The response has one name a line. */
public enum KeyOutcome {
    CREATED,
    EXISTS,
    LEASE_GONE,
    /** The transaction that would create the key contains the key twice, and so exceeds the size limit of a request. */
    TOO_LARGE;

    /** Limit of the keys in one request, each of which is a transaction. */
    public static final int KEYS_MAX = 64;

    /** Header of the request with {@code NAME:PASSWORD} of one of etcd's users, in base64. */
    public static final String USER_HEADER = "Ashlar-Etcd-User";
}
