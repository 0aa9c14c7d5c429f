package dev.ashlar.store.kv.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import dev.ashlar.common.Limits;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.store.kv.row.ByteReader;
import dev.ashlar.store.kv.row.ByteWriter;
import dev.ashlar.store.kv.row.ContentTypes;
import dev.ashlar.store.kv.row.KeyTableStatus;

/**
 * Encoding of commands in the log:
 * {@code format, flags, varint stamp, [idempotency key, hash], [lock, token], [keyspace, [lease]], type, body}. Only a
 * fence in a keyspace has a lease. Every command has exactly one encoding.
 * Decoding is strict and never throws: unknown bytes give an empty result, the same on every replica.
 */
public final class KvCommandCodec {
    private static final int FLAG_IDEMPOTENT = 1;
    private static final int FLAG_FENCED = 2;

    /** From data format 4 on. */
    private static final int FLAG_KEYSPACE = 4;

    /** Only with {@link #FLAG_KEYSPACE}. */
    private static final int FLAG_TOKEN = 8;

    /** From data format 5 on, and only with {@link #FLAG_IDEMPOTENT}. */
    private static final int FLAG_REPLAY = 16;

    private static final int TYPE_PUT = 1;
    private static final int TYPE_DELETE = 2;
    private static final int TYPE_EXPIRE = 3;
    private static final int TYPE_TXN = 4;
    private static final int TYPE_DELETE_RANGE = 5;
    private static final int TYPE_LOCK = 6;
    private static final int TYPE_UNLOCK = 7;
    private static final int TYPE_EXPIRE_LOCK = 8;
    private static final int TYPE_RAISE = 9;
    private static final int TYPE_FIND_LOCKS = 10;
    private static final int TYPE_DELETE_KEYS = 11;
    private static final int TYPE_CLOSING = 12;
    private static final int TYPE_RENEW = 13;
    private static final int TYPE_BATCH = 14;

    private static final int PRE_NONE = 0;
    private static final int PRE_ABSENT = 1;
    private static final int PRE_EXISTS = 2;
    private static final int PRE_REVISION = 3;
    private static final int PRE_RESTORED = 4;

    /** Assumed size of a step of a transaction. Counting the steps would cost as much as decoding them. */
    private static final int TXN_STEP_BYTES = 32;

    private KvCommandCodec() {}

    public static byte[] encode(KvEnvelope envelope) {
        boolean idempotent = !envelope.idempotencyKey().isEmpty();
        boolean fenced = envelope.fence().isPresent();
        ByteWriter out = new ByteWriter(expectedBytes(envelope));
        out.one(envelope.format());
        KeyspaceRef keyspace = envelope.keyspace();
        out.one((idempotent ? FLAG_IDEMPOTENT : 0)
                | (envelope.isReplay() ? FLAG_REPLAY : 0)
                | (fenced ? FLAG_FENCED : 0)
                | (keyspace.isKeyTable() ? 0 : FLAG_KEYSPACE | (keyspace.hasToken() ? FLAG_TOKEN : 0)));
        out.varint(envelope.stampMs());
        if (idempotent) {
            out.text(envelope.idempotencyKey());
            out.fixed64(envelope.requestHash());
        }
        if (fenced) {
            out.text(envelope.fence().get().lock());
            out.varint(envelope.fence().get().token());
        }
        if (!keyspace.isKeyTable()) {
            out.varint(keyspace.number());
            envelope.fence().ifPresent(fence -> out.fixed64(fence.lease()));
        }
        body(out, envelope.command());
        return out.toBytes();
    }

    /** Hash of a command's type and body, without the fields of its envelope. */
    static long hash(KvCommand command) {
        ByteWriter out = new ByteWriter(expectedBytes(command));
        body(out, command);
        byte[] bytes = out.toBytes();
        return dev.ashlar.raft.state.Hash64.of(bytes, 0, bytes.length);
    }

    /** Decodes an envelope; empty when this version does not know the bytes. */
    public static Optional<KvEnvelope> decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes, 0, bytes.length);
        int format = in.one();
        if (format < KvEnvelope.FORMAT_FIRST || format > KvEnvelope.FORMAT_MAX) {
            return Optional.empty();
        }
        int flags = in.one();
        long stampMs = in.varint();
        boolean idempotent = (flags & FLAG_IDEMPOTENT) != 0;
        boolean fenced = (flags & FLAG_FENCED) != 0;
        boolean isReplay = (flags & FLAG_REPLAY) != 0 && format >= DataDirectory.FORMAT_5;
        String idempotencyKey = idempotent ? in.text(Limits.IDEMPOTENCY_KEY_BYTES_MAX) : "";
        long hash = idempotent ? in.fixed64() : 0;
        String lock = fenced ? in.text(Limits.KEY_BYTES_MAX) : "";
        long token = fenced ? in.varint() : 0;
        boolean inKeyspace = (flags & FLAG_KEYSPACE) != 0 && format >= KeyTableStatus.FORMAT;
        long number = inKeyspace ? in.varint() : 0;
        long lease = inKeyspace && fenced ? in.fixed64() : 0;
        int known = FLAG_IDEMPOTENT
                | FLAG_FENCED
                | (isReplay ? FLAG_REPLAY : 0)
                | (inKeyspace ? FLAG_KEYSPACE | FLAG_TOKEN : 0);
        if (in.bad() || (flags & ~known) != 0 || number < 0 || number > Integer.MAX_VALUE) {
            return Optional.empty();
        }
        try {
            Optional<FencingToken> fence =
                    fenced ? Optional.of(new FencingToken(lock, token, lease)) : Optional.empty();
            KeyspaceRef keyspace =
                    inKeyspace ? new KeyspaceRef((int) number, (flags & FLAG_TOKEN) != 0) : KeyspaceRef.KEY_TABLE;
            Optional<KvCommand> command = command(in);
            return command.isPresent() && in.finished() && format >= keyspace.formatOf(command.get(), fence)
                    ? Optional.of(new KvEnvelope(
                            command.get(), format, stampMs, idempotencyKey, hash, fence, keyspace, isReplay))
                    : Optional.empty();
        } catch (ApiException outOfLimits) {
            return Optional.empty();
        }
    }

    /** Weighs a command by its envelope and its type. */
    static CommandWeight weigh(byte[] bytes) {
        ByteReader in = new ByteReader(bytes, 0, bytes.length);
        in.one(); // format
        int flags = in.one();
        in.varint(); // stamp
        if ((flags & FLAG_IDEMPOTENT) != 0) {
            in.skipBlock();
            in.fixed64();
        }
        if ((flags & FLAG_FENCED) != 0) {
            in.skipBlock();
            in.varint();
        }
        int scope = (flags & FLAG_KEYSPACE) != 0 ? (int) in.varint() : KeyspaceRef.KEY_TABLE.tenant();
        if ((flags & FLAG_KEYSPACE) != 0 && (flags & FLAG_FENCED) != 0) {
            in.fixed64(); // lease
        }
        long operations =
                switch (in.one()) {
                    case TYPE_PUT, TYPE_DELETE, TYPE_RENEW, TYPE_EXPIRE, TYPE_LOCK, TYPE_UNLOCK, TYPE_EXPIRE_LOCK -> 1;
                    case TYPE_TXN -> Math.min(1 + bytes.length / TXN_STEP_BYTES, 2 * Limits.TXN_OPS_MAX);
                    case TYPE_DELETE_KEYS, TYPE_BATCH -> in.varint();
                    default -> CommandWeight.HEAVY;
                };
        return in.bad()
                ? CommandWeight.UNKNOWN
                : new CommandWeight(scope, Math.clamp(operations, 1, CommandWeight.HEAVY));
    }

    private static void body(ByteWriter out, KvCommand command) {
        switch (command) {
            case KvCommand.Put put -> {
                out.one(TYPE_PUT);
                put(out, put);
            }
            case KvCommand.Delete delete -> {
                out.one(TYPE_DELETE);
                out.text(delete.key());
                precondition(out, delete.precondition());
            }
            case KvCommand.Renew(String key, Precondition precondition, long ttlMs) -> {
                out.one(TYPE_RENEW);
                out.text(key);
                precondition(out, precondition);
                out.varint(ttlMs);
            }
            case KvCommand.Expire expire -> {
                out.one(TYPE_EXPIRE);
                out.text(expire.key());
                out.varint(expire.revision());
            }
            case KvCommand.Txn txn -> {
                out.one(TYPE_TXN);
                TxnCodec.write(out, txn);
            }
            case KvCommand.DeleteRange(String prefix, String afterKey, long boundary) -> {
                out.one(TYPE_DELETE_RANGE);
                out.text(prefix);
                out.text(afterKey);
                out.varint(boundary);
            }
            case KvCommand.DeleteKeys(List<KvCommand.DeleteKeys.Key> keys) -> {
                out.one(TYPE_DELETE_KEYS);
                out.varint(keys.size());
                for (KvCommand.DeleteKeys.Key key : keys) {
                    out.block(key.name());
                    out.varint(key.revision());
                }
            }
            case KvCommand.Batch(List<KvCommand> writes) -> {
                out.one(TYPE_BATCH);
                out.varint(writes.size());
                writes.forEach(write -> body(out, write));
            }
            case KvCommand.Lock(String name, String owner, long ttlMs) -> {
                out.one(TYPE_LOCK);
                out.text(name);
                out.text(owner);
                out.varint(ttlMs);
            }
            case KvCommand.Unlock(String name, String owner) -> {
                out.one(TYPE_UNLOCK);
                out.text(name);
                out.text(owner);
            }
            case KvCommand.ExpireLock(String name, long token) -> {
                out.one(TYPE_EXPIRE_LOCK);
                out.text(name);
                out.varint(token);
            }
            case KvCommand.FindLocks(String prefix, int max) -> {
                out.one(TYPE_FIND_LOCKS);
                out.text(prefix);
                out.varint(max);
            }
            case KvCommand.Closing(boolean isClosed) -> {
                out.one(TYPE_CLOSING);
                out.one(isClosed ? 1 : 0);
            }
            case KvCommand.Raise(long revision) -> {
                out.one(TYPE_RAISE);
                out.varint(revision);
            }
        }
    }

    private static Optional<KvCommand> command(ByteReader in) {
        int type = in.one();
        return type == TYPE_BATCH ? batch(in) : command(in, type);
    }

    private static Optional<KvCommand> batch(ByteReader in) {
        long count = in.varint();
        List<KvCommand> writes = new ArrayList<>();
        for (long i = 0; i < Math.min(count, Limits.KEYED_BATCH_ITEMS_MAX); i++) {
            command(in, in.one()).ifPresent(writes::add);
        }
        return in.bad() || writes.size() != count ? Optional.empty() : Optional.of(new KvCommand.Batch(writes));
    }

    private static Optional<KvCommand> command(ByteReader in, int type) {
        return switch (type) {
            case TYPE_PUT -> put(in).map(put -> put);
            case TYPE_DELETE -> {
                String key = in.text(Limits.KEY_BYTES_MAX);
                Optional<Precondition> precondition = precondition(in);
                yield in.bad() ? Optional.empty() : precondition.map(p -> new KvCommand.Delete(key, p));
            }
            case TYPE_RENEW -> {
                String key = in.text(Limits.KEY_BYTES_MAX);
                Optional<Precondition> precondition = precondition(in);
                long ttlMs = in.varint();
                yield in.bad() ? Optional.empty() : precondition.map(p -> new KvCommand.Renew(key, p, ttlMs));
            }
            case TYPE_EXPIRE -> {
                String key = in.text(Limits.KEY_BYTES_MAX);
                long revision = in.varint();
                yield in.bad() ? Optional.empty() : Optional.of(new KvCommand.Expire(key, revision));
            }
            case TYPE_TXN -> TxnCodec.read(in);
            case TYPE_DELETE_RANGE -> {
                String prefix = in.textOrEmpty(Limits.KEY_BYTES_MAX);
                String afterKey = in.textOrEmpty(Limits.KEY_BYTES_MAX);
                long boundary = in.varint();
                yield in.bad() ? Optional.empty() : Optional.of(new KvCommand.DeleteRange(prefix, afterKey, boundary));
            }
            case TYPE_DELETE_KEYS -> {
                long count = in.varint();
                List<KvCommand.DeleteKeys.Key> keys = new ArrayList<>();
                while (keys.size() < Math.min(count, Limits.RANGE_DELETE_KEYS_MAX) && !in.bad()) {
                    keys.add(new KvCommand.DeleteKeys.Key(in.block(Limits.STORED_VALUE_BYTES_MAX), in.varint()));
                }
                yield in.bad() || keys.size() < count ? Optional.empty() : Optional.of(new KvCommand.DeleteKeys(keys));
            }
            case TYPE_LOCK -> {
                String name = in.text(Limits.KEY_BYTES_MAX);
                String owner = in.text(Limits.LOCK_OWNER_BYTES_MAX);
                long ttlMs = in.varint();
                yield in.bad() ? Optional.empty() : Optional.of(new KvCommand.Lock(name, owner, ttlMs));
            }
            case TYPE_UNLOCK -> {
                String name = in.text(Limits.KEY_BYTES_MAX);
                String owner = in.text(Limits.LOCK_OWNER_BYTES_MAX);
                yield in.bad() ? Optional.empty() : Optional.of(new KvCommand.Unlock(name, owner));
            }
            case TYPE_EXPIRE_LOCK -> {
                String name = in.text(Limits.KEY_BYTES_MAX);
                long token = in.varint();
                yield in.bad() ? Optional.empty() : Optional.of(new KvCommand.ExpireLock(name, token));
            }
            case TYPE_FIND_LOCKS -> {
                String prefix = in.textOrEmpty(Limits.KEY_BYTES_MAX);
                long max = in.varint();
                yield in.bad()
                        ? Optional.empty()
                        : Optional.of(new KvCommand.FindLocks(prefix, (int) Math.min(max, Integer.MAX_VALUE)));
            }
            case TYPE_CLOSING -> {
                int closed = in.one();
                yield in.bad() || closed > 1 ? Optional.empty() : Optional.of(new KvCommand.Closing(closed == 1));
            }
            case TYPE_RAISE -> {
                long revision = in.varint();
                yield in.bad() ? Optional.empty() : Optional.of(new KvCommand.Raise(revision));
            }
            default -> Optional.empty();
        };
    }

    /** Writes the fields of a put, without its type. */
    static void put(ByteWriter out, KvCommand.Put put) {
        out.text(put.key());
        precondition(out, put.precondition());
        out.varint(put.ttlMs());
        ContentTypes.write(out, put.contentType());
        out.block(put.value());
    }

    static Optional<KvCommand.Put> put(ByteReader in) {
        String key = in.text(Limits.KEY_BYTES_MAX);
        Optional<Precondition> precondition = precondition(in);
        long ttlMs = in.varint();
        String contentType = ContentTypes.read(in);
        byte[] value = in.block(Limits.VALUE_BYTES_MAX);
        return in.bad()
                ? Optional.empty()
                : precondition.map(p -> new KvCommand.Put(key, value, contentType, p, ttlMs));
    }

    static void precondition(ByteWriter out, Precondition precondition) {
        switch (precondition) {
            case Precondition.None none -> out.one(PRE_NONE);
            case Precondition.Absent absent -> out.one(PRE_ABSENT);
            case Precondition.Restored restored -> out.one(PRE_RESTORED);
            case Precondition.Exists exists -> out.one(PRE_EXISTS);
            case Precondition.AtRevision at -> {
                out.one(PRE_REVISION);
                out.varint(at.revision());
            }
        }
    }

    static Optional<Precondition> precondition(ByteReader in) {
        return switch (in.one()) {
            case PRE_NONE -> Optional.of(Precondition.NONE);
            case PRE_ABSENT -> Optional.of(Precondition.ABSENT);
            case PRE_RESTORED -> Optional.of(Precondition.RESTORED);
            case PRE_EXISTS -> Optional.of(Precondition.EXISTS);
            case PRE_REVISION -> {
                long revision = in.varint();
                yield revision < 1 ? Optional.empty() : Optional.of(new Precondition.AtRevision(revision));
            }
            default -> Optional.empty();
        };
    }

    /**
     * Number of bytes that {@link #encode} writes. Encoding is on the path of every write, and the exact size lets it
     * allocate a single array.
     */
    public static int expectedBytes(KvEnvelope envelope) {
        boolean idempotent = !envelope.idempotencyKey().isEmpty();
        return 2
                + ByteWriter.varintBytes(envelope.stampMs())
                + (idempotent ? ByteWriter.textBytes(envelope.idempotencyKey()) + Long.BYTES : 0)
                + envelope.fence()
                        .map(fence -> ByteWriter.textBytes(fence.lock()) + ByteWriter.varintBytes(fence.token()))
                        .orElse(0)
                + (envelope.keyspace().isKeyTable()
                        ? 0
                        : ByteWriter.varintBytes(envelope.keyspace().number())
                                + (envelope.fence().isPresent() ? Long.BYTES : 0))
                + expectedBytes(envelope.command());
    }

    private static int expectedBytes(KvCommand command) {
        return 1
                + switch (command) {
                    case KvCommand.Put put -> putBytes(put);
                    case KvCommand.Delete delete ->
                        ByteWriter.textBytes(delete.key()) + preconditionBytes(delete.precondition());
                    case KvCommand.Renew(String key, Precondition precondition, long ttlMs) ->
                        ByteWriter.textBytes(key) + preconditionBytes(precondition) + ByteWriter.varintBytes(ttlMs);
                    case KvCommand.Expire expire ->
                        ByteWriter.textBytes(expire.key()) + ByteWriter.varintBytes(expire.revision());
                    case KvCommand.Txn txn -> TxnCodec.expectedBytes(txn);
                    case KvCommand.DeleteRange(String prefix, String afterKey, long boundary) ->
                        ByteWriter.textBytes(prefix)
                                + ByteWriter.textBytes(afterKey)
                                + ByteWriter.varintBytes(boundary);
                    case KvCommand.Lock(String name, String owner, long ttlMs) ->
                        ByteWriter.textBytes(name) + ByteWriter.textBytes(owner) + ByteWriter.varintBytes(ttlMs);
                    case KvCommand.Unlock(String name, String owner) ->
                        ByteWriter.textBytes(name) + ByteWriter.textBytes(owner);
                    case KvCommand.ExpireLock(String name, long token) ->
                        ByteWriter.textBytes(name) + ByteWriter.varintBytes(token);
                    case KvCommand.FindLocks(String prefix, int max) ->
                        ByteWriter.textBytes(prefix) + ByteWriter.varintBytes(max);
                    case KvCommand.Batch(List<KvCommand> writes) ->
                        ByteWriter.varintBytes(writes.size())
                                + writes.stream()
                                        .mapToInt(KvCommandCodec::expectedBytes)
                                        .sum();
                    case KvCommand.Closing _ -> 1;
                    case KvCommand.Raise(long revision) -> ByteWriter.varintBytes(revision);
                    case KvCommand.DeleteKeys(List<KvCommand.DeleteKeys.Key> keys) ->
                        ByteWriter.varintBytes(keys.size())
                                + keys.stream()
                                        .mapToInt(key -> ByteWriter.blockBytes(key.name().length)
                                                + ByteWriter.varintBytes(key.revision()))
                                        .sum();
                };
    }

    /** Number of bytes that {@link #put} writes. */
    static int putBytes(KvCommand.Put put) {
        return ByteWriter.textBytes(put.key())
                + preconditionBytes(put.precondition())
                + ByteWriter.varintBytes(put.ttlMs())
                + ContentTypes.bytes(put.contentType())
                + ByteWriter.blockBytes(put.value().length);
    }

    /** Number of bytes that {@link #precondition} writes. */
    static int preconditionBytes(Precondition precondition) {
        return 1 + (precondition instanceof Precondition.AtRevision at ? ByteWriter.varintBytes(at.revision()) : 0);
    }
}
