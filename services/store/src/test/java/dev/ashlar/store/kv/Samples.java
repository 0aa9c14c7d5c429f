package dev.ashlar.store.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

import dev.ashlar.store.kv.command.FencingToken;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvEnvelope;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.command.TxnCompare;
import dev.ashlar.store.kv.command.TxnOp;
import dev.ashlar.store.kv.row.ContentTypes;

/** Seeded random commands on few keys, so that the commands affect each other. */
final class Samples {
    private static final String[] KEYS = {"a", "ab", "b/c", "é", "😀", "\uffee", "z", "0"};

    private final Random random;
    private final int format;
    private boolean hasWholeRanges = true;
    private long nowMs = KvFixture.START_MS;

    Samples(long seed) {
        this(seed, KvEnvelope.FORMAT_MAX);
    }

    /** @param format data format by whose rules the commands are applied */
    Samples(long seed, int format) {
        random = new Random(seed);
        this.format = format;
    }

    /** Leaves out the deletions of all keys after one, so that other keys of the shard stay. */
    Samples withoutWholeRanges() {
        hasWholeRanges = false;
        return this;
    }

    String key() {
        return KEYS[random.nextInt(KEYS.length)] + (random.nextBoolean() ? "" : random.nextInt(4));
    }

    KvCommand command() {
        return switch (random.nextInt(12)) {
            case 8 -> new KvCommand.Txn(compares(), ops(), ops());
            case 9 ->
                random.nextInt(3) > 0 || !hasWholeRanges
                        ? new KvCommand.DeleteRange(
                                random.nextBoolean() ? "a" : "b/", "", random.nextInt(2) * random.nextInt(90))
                        : new KvCommand.DeleteRange("", key(), 0);
            case 10 ->
                new KvCommand.Lock("l" + random.nextInt(2), "o" + random.nextInt(3), 1000 + random.nextInt(2000));
            case 11 ->
                random.nextBoolean()
                        ? new KvCommand.Unlock("l" + random.nextInt(2), "o" + random.nextInt(3))
                        : new KvCommand.ExpireLock("l" + random.nextInt(2), 1 + random.nextInt(90));
            case 0 -> new KvCommand.Delete(key(), precondition());
            case 1 -> new KvCommand.Expire(key(), 1 + random.nextInt(60));
            default -> {
                byte[] value = new byte[random.nextInt(4) == 0 ? random.nextInt(3000) : random.nextInt(40)];
                random.nextBytes(value);
                String type = random.nextBoolean() ? ContentTypes.DEFAULT : "x/" + random.nextInt(10);
                long ttlMs = random.nextInt(3) == 0 ? 1000 + random.nextInt(2000) : 0;
                yield new KvCommand.Put(key(), value, type, precondition(), ttlMs);
            }
        };
    }

    /** A command of data format 5 for the keys of any keyspace. */
    KvCommand commandOfKeys() {
        KvCommand command = random.nextInt(4) == 0
                ? new KvCommand.Renew(key(), precondition(), 1000 + random.nextInt(2000))
                : command();
        return switch (command) {
            case KvCommand.Lock _, KvCommand.Unlock _, KvCommand.ExpireLock _, KvCommand.Expire _ -> commandOfKeys();
            default -> command;
        };
    }

    private List<TxnCompare> compares() {
        List<TxnCompare> compares = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            compares.add(
                    random.nextBoolean()
                            ? new TxnCompare.Revision(key(), precondition())
                            : new TxnCompare.Value(key(), new byte[random.nextInt(2)]));
        }
        return compares;
    }

    private List<TxnOp> ops() {
        List<TxnOp> ops = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            ops.add(
                    switch (random.nextInt(3)) {
                        case 0 -> new TxnOp.Get(key());
                        case 1 -> new TxnOp.Delete(key());
                        default ->
                            new TxnOp.Put(new KvCommand.Put(
                                    key(), new byte[random.nextInt(2)], ContentTypes.DEFAULT, Precondition.NONE, 0));
                    });
        }
        return ops;
    }

    /** Returns a fencing token for some of the writes. */
    Optional<FencingToken> fence() {
        return random.nextInt(8) == 0
                ? Optional.of(new FencingToken("l" + random.nextInt(2), 1 + random.nextInt(90)))
                : Optional.empty();
    }

    private Precondition precondition() {
        return switch (random.nextInt(6)) {
            case 0 -> Precondition.ABSENT;
            case 1 -> Precondition.EXISTS;
            case 2 -> new Precondition.AtRevision(1 + random.nextInt(60));
            default -> Precondition.NONE;
        };
    }

    /** Entries of up to four commands, some with an idempotency key, on a clock that jumps both ways. */
    List<List<KvSubmission>> entries(int count, KvCallback callback) {
        List<List<KvSubmission>> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            List<KvSubmission> entry = new ArrayList<>();
            int commands = random.nextInt(5);
            for (int j = 0; j < commands; j++) {
                nowMs += random.nextInt(600) - 200;
                Optional<String> id =
                        random.nextInt(3) == 0 ? Optional.of("id" + random.nextInt(12)) : Optional.empty();
                entry.add(KvSubmission.of(command(), format, nowMs, id, fence(), KeyspaceRef.KEY_TABLE, callback));
            }
            entries.add(entry);
        }
        return entries;
    }
}
