package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.Optional;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.mvcc.VersionHistory;
import dev.ashlar.store.keyspace.KeyspaceReader;
import dev.ashlar.store.keyspace.VisibleKeyspaces;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.RangeKeys;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.row.Keys;
import dev.ashlar.store.kv.row.StoredKey;
import dev.ashlar.store.kv.row.TableSource;
import dev.ashlar.store.kv.scan.KvScan;
import dev.ashlar.store.kv.scan.ScanPage;
import dev.ashlar.store.kv.scan.ScanRequest;

/** Reads of the HTTP API in a keyspace that is not the key table. Each read has a view of its own. */
record KeyspaceKeys(KeyspaceReader shard, KeyspaceRef keyspace) implements KeyReader {
    private interface Read<T> {
        T from(TableSource keys, long revision) throws IOException;
    }

    @Override
    public Optional<Item> get(String key) throws IOException {
        return inView((keys, revision) -> {
            Optional<StoredKey> found = keys.get(Keys.bytes(key));
            return found.isEmpty() ? Optional.empty() : Optional.of(found.get().item(key, keys.endMs(found.get())));
        });
    }

    @Override
    public ScanPage scan(ScanRequest request, int bytesMax) throws IOException {
        return inView((keys, revision) -> new KvScan(request, bytesMax, () -> {}).run(keys, Optional.of(keys)));
    }

    @Override
    public RangeKeys rangeKeys(KvCommand.DeleteRange range) throws IOException {
        return inView((keys, revision) -> {
            RangeMatches found = RangeMatches.find(keys, range);
            return new RangeKeys(found.matches(), range.boundary() == 0 ? revision : range.boundary(), found.lastKey());
        });
    }

    @Override
    public KvResult read(KvCommand.Txn txn) throws IOException {
        return inView((keys, revision) -> new TxnRun().run(txn, keys, new TxnRun.NoWrites(revision), false));
    }

    @Override
    public KeyHistory changes(KeyHistory.Query query) throws IOException {
        return inOpenView(view -> KeyHistory.ofKeyspace(new VersionHistory(view), query));
    }

    @Override
    public KvResult.HeldLocks heldLocks(KvCommand.FindLocks question, long nowMs) throws IOException {
        return inOpenView(view -> new LeasedLocks(view, keyspace.number(), nowMs).list(question));
    }

    @Override
    public long revision() {
        return shard.keyspaces()
                .get(keyspace.number())
                .map(VisibleKeyspaces.Seen::revision)
                .orElse(0L);
    }

    private <T> T inView(Read<T> read) throws IOException {
        return inOpenView(view -> read.from(TableSource.ofKeyspace(view.rows(), keyspace.number()), view.revision()));
    }

    private <T> T inOpenView(KeyspaceReader.Read<T> read) throws IOException {
        return shard.readKeyspace(keyspace.number(), view -> {
            keyspace.checkLogins(shard.keyspaces()
                    .get(keyspace.number())
                    .orElseThrow(this::missing)
                    .auth());
            KeyspaceRef.checkThatOpen(view);
            return read.from(view);
        });
    }

    private ApiException missing() {
        return shard.keyspaces().wasDeleted(keyspace.number())
                ? KeyspaceRef.deleted()
                : new ApiException(ErrorCode.NO_LEADER, "this replica does not have the keyspace yet", 1_000);
    }
}
