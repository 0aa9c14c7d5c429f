package dev.ashlar.store.legacy;

import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

import dev.ashlar.common.Limits;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.mvcc.Table;
import dev.ashlar.store.kv.KeyStore;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.history.ChangeLog;
import dev.ashlar.store.kv.row.ContentTypes;
import dev.ashlar.store.kv.row.ItemMeta;
import dev.ashlar.store.kv.row.KeySource;
import dev.ashlar.store.kv.row.Keys;
import dev.ashlar.store.kv.row.Rows;
import dev.ashlar.store.kv.row.StoredKey;

/**
 * The keys of a shard in data formats 1 to 3: {@link ItemRows}, and a mirror between them and the keyspace {@code default} once
 * the two are joined.
 *
 * <ol>
 *   <li>What a command changes in one of them changes in the other, in the same log entry. Each has revisions and a history
 *       of its own. The changes of one command have one revision in the keyspace.
 *   <li>A key that {@code /v1/kv} could not have written is in the keyspace alone: one that is no text, or has too many bytes
 *       in its name or value.
 *   <li>While the two are being joined, the leader names the keys in which they differ. The value of {@code /v1/kv} counts.
 * </ol>
 *
 * <p>Applying thread only.
 */
final class MirroredStore implements KeyStore {
    private final Table.Changing rows;
    private final ItemRows items;
    private final Keyspaces keyspaces;
    private final Format3Keyspace mirror;
    private final ChangeLog log;

    /** What the present command has changed in {@code /v1/kv}; empty for a deleted key. */
    private final Map<ByteString, Optional<ByteString>> changed = new LinkedHashMap<>();

    MirroredStore(Table.Changing rows, Keyspaces keyspaces, ChangeLog log) {
        this.rows = rows;
        this.items = new ItemRows(rows);
        this.keyspaces = keyspaces;
        this.mirror = (Format3Keyspace) keyspaces.get(Keyspaces.DEFAULT).orElseThrow();
        this.log = log;
    }

    @Override
    public KeySource keys() {
        return items;
    }

    @Override
    public Optional<KvResult> refusal(long putBytes) {
        return Optional.empty();
    }

    @Override
    public long put(byte[] name, byte[] value, String contentType, long expiresAtMs) throws IOException {
        write(name, value, contentType, expiresAtMs);
        toMirror(name, Optional.of(value));
        return log.revision();
    }

    @Override
    public void delete(byte[] name) throws IOException {
        remove(name);
        toMirror(name, Optional.empty());
    }

    private void write(byte[] name, byte[] value, String contentType, long expiresAtMs) throws IOException {
        ItemMeta before = items.get(name).map(StoredKey::meta).orElse(ItemMeta.ABSENT);
        long revision = log.revision() + 1;
        ItemMeta after = new ItemMeta(revision, before.exists() ? before.createRevision() : revision, expiresAtMs);
        byte[] item = Rows.item(after, contentType, value);
        rows.put(ItemRows.row(name), item);
        log.put(name, before, after, item);
    }

    private void remove(byte[] name) throws IOException {
        Optional<StoredKey> before = items.get(name);
        if (before.isPresent()) {
            rows.delete(ItemRows.row(name));
            log.delete(name, before.get().meta());
        }
    }

    private void toMirror(byte[] name, Optional<byte[]> value) {
        if (mirror.isJoined()) {
            changed.put(UnsafeByteOperations.unsafeWrap(name), value.map(UnsafeByteOperations::unsafeWrap));
        }
    }

    @Override
    public long revision() {
        return log.revision();
    }

    @Override
    public void endCommand() throws IOException {
        if (!changed.isEmpty()) {
            mirror.follow(changed);
            changed.clear();
        }
    }

    @Override
    public Applied apply(KeyspaceCommand command) throws IOException {
        Applied applied = keyspaces.apply(command, log.timeMs());
        if (command.getKeyspace() == Keyspaces.DEFAULT && mirror.isJoined()) {
            for (Map.Entry<ByteString, Optional<ByteString>> change :
                    mirror.takeChanged().entrySet()) {
                fromMirror(change.getKey().toByteArray(), change.getValue());
            }
            for (ByteString key : command.getJoining().getKeysList()) {
                join(key);
            }
            endCommand();
        }
        return applied;
    }

    private void fromMirror(byte[] name, Optional<ByteString> value) throws IOException {
        if (Keys.nameOf(name).isEmpty()) {
            return;
        }
        if (value.filter(MirroredStore::fits).isPresent()) {
            write(name, value.get().toByteArray(), ContentTypes.DEFAULT, 0);
        } else {
            remove(name);
        }
    }

    private void join(ByteString key) throws IOException {
        byte[] name = key.toByteArray();
        Optional<ByteString> there = mirror.value(key);
        Optional<StoredKey> item = Keys.nameOf(name).isEmpty() ? Optional.empty() : items.get(name);
        if (item.isEmpty()) {
            fromMirror(name, there);
            return;
        }
        byte[] value = item.get().value().read();
        if (there.isEmpty() || !Arrays.equals(there.get().toByteArray(), value)) {
            toMirror(name, Optional.of(value));
        }
    }

    /** Whether {@code /v1/kv} can have a value. */
    private static boolean fits(ByteString value) {
        return value.size() <= Limits.VALUE_BYTES_MAX;
    }
}
