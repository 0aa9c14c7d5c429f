package dev.ashlar.access.token;

/**
 * A role that a token has on a key prefix.
 *
 * @param prefix the prefix of the keys and lock names that the grant covers; empty for all
 */
public record Grant(String prefix, Role role) {}
