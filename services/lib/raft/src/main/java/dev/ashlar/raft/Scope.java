package dev.ashlar.raft;

/**
 * Special scopes. A scope is the number of a part of a state that can be read on its own, such as a keyspace. A read on
 * the leader waits only for the entries that change its scope. The numbers from 0 on belong to the state machine.
 */
public final class Scope {
    /** The whole state. */
    public static final int ALL = Integer.MIN_VALUE;

    /** No data: the caller needs only a confirmed leader whose state has the entries of all earlier terms. */
    public static final int NONE = Integer.MIN_VALUE + 1;

    private Scope() {}
}
