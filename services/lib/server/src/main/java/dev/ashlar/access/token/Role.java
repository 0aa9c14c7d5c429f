package dev.ashlar.access.token;

/** The access level of a grant. {@code ADMIN} and {@code PEER} are not restricted to a prefix. */
public enum Role {
    READ,
    WRITE,
    ADMIN,
    PEER
}
