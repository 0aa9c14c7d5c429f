package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

import dev.ashlar.common.Limits;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.state.Keyspace;

/**
 * The keys of {@code /v1/kv} and the keyspace {@code default} as one key space (ADR 014).
 *
 * <ol>
 *   <li>What a command changes in one of them changes in the other, in the same log entry. Each has revisions and a history
 *       of its own. The changes of one command have one revision in the keyspace.
 *   <li>A key that {@code /v1/kv} could not have written is in the keyspace alone: one that is no text, or has too many bytes
 *       in its name or value.
 *   <li>While the two are being joined, the leader names the keys in which they differ. The value of {@code /v1/kv} counts.
 * </ol>
 *
 * <p>Engine thread only.
 */
final class JoinedKeys implements KeyTable.Listener {
    /** The keyspace, of which another object is used after rows were replaced. */
    interface Other {
        Keyspace keyspace();

        void follow(Map<ByteString, Optional<ByteString>> changes) throws IOException;
    }

    private final KeyTable keys;
    private final Other other;
    /** What the present command has changed in {@code /v1/kv}; empty for a deleted key. */
    private final Map<String, Optional<byte[]>> changed = new LinkedHashMap<>();

    private boolean following;

    JoinedKeys(KeyTable keys, Other other) {
        this.keys = keys;
        this.other = other;
    }

    @Override
    public void changed(String key, Optional<byte[]> value) {
        if (!following && other.keyspace().isJoined()) {
            changed.put(key, value);
        }
    }

    /** Must be called after each command of {@code /v1/kv}. */
    void keysChanged() throws IOException {
        if (!changed.isEmpty()) {
            Map<ByteString, Optional<ByteString>> changes = new LinkedHashMap<>();
            changed.forEach((key, value) ->
                    changes.put(ByteString.copyFromUtf8(key), value.map(UnsafeByteOperations::unsafeWrap)));
            changed.clear();
            other.follow(changes);
        }
    }

    /** Must be called after each command of the keyspace. */
    void keyspaceChanged(KeyspaceCommand command) throws IOException {
        Map<ByteString, Optional<ByteString>> changes = other.keyspace().takeChanged();
        following = true;
        try {
            for (Map.Entry<ByteString, Optional<ByteString>> change : changes.entrySet()) {
                follow(change.getKey(), change.getValue());
            }
        } finally {
            following = false;
        }
        if (command.hasJoining()) {
            for (ByteString key : command.getJoining().getKeysList()) {
                join(key);
            }
            keysChanged();
        }
    }

    private void follow(ByteString key, Optional<ByteString> value) throws IOException {
        String name = nameOf(key);
        if (!name.isEmpty()) {
            keys.follow(name, value.filter(JoinedKeys::fits).map(ByteString::toByteArray));
        }
    }

    private void join(ByteString key) throws IOException {
        Optional<ByteString> there = other.keyspace().value(key);
        String name = nameOf(key);
        Optional<Item> item = name.isEmpty() ? Optional.empty() : keys.item(name);
        if (item.isEmpty()) {
            following = true;
            follow(key, there);
            following = false;
        } else if (there.isEmpty()
                || !Arrays.equals(there.get().toByteArray(), item.get().value())) {
            changed.put(name, Optional.of(item.get().value()));
        }
    }

    /** The key in {@code /v1/kv}; empty when it cannot be there. */
    static String nameOf(ByteString key) {
        return key.size() > Limits.KEY_BYTES_MAX ? "" : Keys.strictUtf8(key.toByteArray());
    }

    /** Whether {@code /v1/kv} can have a value. */
    static boolean fits(ByteString value) {
        return value.size() <= Limits.VALUE_BYTES_MAX;
    }
}
