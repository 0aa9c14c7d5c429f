package dev.ashlar.access.token;

/**
 * The access level that a token is granted. {@code READ} and {@code WRITE} apply to a key prefix; {@code ADMIN} and
 * {@code PEER}, the role of the cluster's own processes, are not restricted to a prefix.
 */
public enum Role {
    READ,
    WRITE,
    ADMIN,
    PEER
}
