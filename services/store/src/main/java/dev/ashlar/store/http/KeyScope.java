package dev.ashlar.store.http;

import java.util.Optional;

import dev.ashlar.access.filter.KeyspacePath;
import dev.ashlar.access.filter.Permission;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.kv.command.KeyspaceRef;

/**
 * The keys that a request is about: those of {@code /v1/kv}, or those of the keyspace in its path. {@link KeyScopes} finds it.
 *
 * @param name name of the keyspace
 * @param shards number of shards that have the keys. A keyspace is in shard 0 alone
 * @param backend empty when the path names no keyspace
 */
public record KeyScope(String name, KeyspaceRef keyspace, int shards, Optional<Backend> backend) {
    /** The keys of {@code /v1/kv}. */
    public static KeyScope ofKeyTables(int shards) {
        return new KeyScope(Keyspaces.DEFAULT_NAME, KeyspaceRef.KEY_TABLE, shards, Optional.empty());
    }

    /** The permission in this scope that corresponds to a permission for {@code /v1/kv}. */
    public Permission need(Permission permission) {
        return backend.isEmpty() ? permission : new Permission.InKeyspace(name, permission);
    }

    /** The path of a call, such as {@code /v1/watch}, in this scope. */
    public String path(String plain) {
        return backend.isEmpty() ? plain : KeyspacePath.in(name, plain);
    }

    /** Counts one more write of a batch against the keyspace's rate limit, or throws {@code too_many_requests}. */
    public void countWrite() {
        if (backend.isPresent() && !backend.get().load().tryWrite()) {
            throw KeyScopes.overloaded(name);
        }
    }
}
