package dev.ashlar.store.http;

import java.util.Optional;

import dev.ashlar.access.filter.KeyspacePath;
import dev.ashlar.access.filter.Permission;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.audit.Author;
import dev.ashlar.store.kv.command.KeyspaceRef;

/**
 * The set of keys that a request addresses: the keys of {@code /v1/kv}, or the keyspace named in the request's path.
 * {@link KeyScopes} determines it for each request.
 *
 * @param name name of the keyspace; {@code default} when the path names none
 * @param shards number of shards over which the keys are spread; 1 for a named keyspace, which lives in shard 0
 * @param backend the keyspace's etcd API backend, which HTTP requests also use for leases and rate limits; empty when
 *     the path names no keyspace
 * @param author the sender of the request, for the change log
 */
public record KeyScope(String name, KeyspaceRef keyspace, int shards, Optional<Backend> backend, Author author) {
    /**
     * Returns the set of keys that a request addresses if its URL names no keyspace: the keys of {@code /v1/kv}, which
     * are spread over all shards. They count as keyspace {@code default}; other keyspaces are not included.
     */
    public static KeyScope ofKeyTables(int shards, Author author) {
        return new KeyScope(Keyspaces.DEFAULT_NAME, KeyspaceRef.KEY_TABLE, shards, Optional.empty(), author);
    }

    /**
     * Returns the permission that the request requires: "read key k" becomes "read key k in keyspace n" if the path
     * names keyspace n. If the path names no keyspace, returns the permission unchanged.
     */
    public Permission need(Permission permission) {
        return backend.isEmpty() ? permission : new Permission.InKeyspace(name, permission);
    }

    /**
     * Turns a path such as {@code /v1/watch} into its form below {@code /v1/keyspaces/{name}}, if the request named a
     * keyspace.
     */
    public String path(String plain) {
        return backend.isEmpty() ? plain : KeyspacePath.in(name, plain);
    }

    /** Counts further writes of an admitted batch against the keyspace's rate limit, even beyond it. */
    public void chargeWrites(int writes) {
        backend.ifPresent(named -> named.load().chargeWrites(writes));
    }

    /** Counts one more write of a batch against the keyspace's rate limit, or throws {@code too_many_requests}. */
    public void countWrite() {
        if (backend.isPresent() && !backend.get().load().tryWrite()) {
            throw KeyScopes.overloaded(name);
        }
    }
}
