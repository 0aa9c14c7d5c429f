/**
 * The state machine of one shard, and its readers. Start at {@link dev.ashlar.store.kv.command.KvCommand} for the
 * commands, {@link dev.ashlar.store.kv.KvStateMachine} for applying them, {@link dev.ashlar.store.kv.KvReader} for
 * reads, and {@link dev.ashlar.store.kv.scan.ScanMerge} for lists that span several shards.
 *
 * <p>The HTTP layer submits {@link dev.ashlar.store.kv.command.KvSubmission}s and reads; the Raft engine applies. This
 * package handles no HTTP requests, reads no wall clock and knows no other shard. The keys of a running replica change
 * only by commands from its log.
 *
 * <p>These terms appear throughout; {@code docs/architecture.md} has more:
 *
 * <ul>
 *   <li>A <em>row</em> is a key-value pair in RocksDB. A <em>view</em> is a consistent read snapshot of the rows.
 *   <li>A <em>keyspace</em> is an MVCC table that etcd's clients see as an etcd of its own. The <em>key table</em> is
 *       the MVCC table that holds a shard's keys of {@code /v1/kv}.
 *   <li>An <em>item</em> is a key with its value and metadata, as the HTTP API returns it. That API can <em>name</em>
 *       only keys of valid UTF-8 and limited length, while etcd's API accepts any bytes.
 *   <li>A <em>turn</em> is one round of the Raft engine. The changes of a turn collect in a write batch, and other
 *       threads see them once the batch is written to RocksDB.
 *   <li>The <em>applying thread</em> is the one thread that applies a shard's entries at a given moment.
 *   <li>A <em>stamp</em> is the leader's timestamp in a command. The <em>shard's time</em> is the highest applied
 *       stamp.
 *   <li><em>Cleaning</em> deletes, in steps, the versions that an MVCC compaction has made unreadable.
 *   <li>A <em>seed</em> is the initial state of a restored cluster, which is written before any log exists.
 *   <li>S1 to S10 are the promises that {@code docs/architecture.md} lists.
 * </ul>
 *
 * <p>The effect of a command is part of the data format, since stores of two releases apply the same log. A new kind of
 * command, or a new limit that is checked when a command is applied, needs a new format
 * ({@link dev.ashlar.common.disk.DataDirectory#FORMAT}). It may be submitted only once the cluster is finalized at that
 * format, since an older store ignores commands that it does not know. So each command names the format by whose rules
 * it is applied. The formats after the first:
 *
 * <ul>
 *   <li>Format 2 changes which responses are stored: {@link dev.ashlar.store.kv.IdempotencyWindow#keeps}.
 *   <li>Format 3 adds keyspaces: {@link dev.ashlar.store.keyspace}.
 *   <li>Format 4 keeps the keys in the key table: {@link dev.ashlar.store.kv.TableStore}. A command in the log of each
 *       shard starts the migration, and {@link dev.ashlar.store.legacy} applies the entries before that command.
 *   <li>Format 5 needs no migration. It gives every keyspace the whole HTTP API, and records the time of the change in
 *       each version of a key.
 * </ul>
 */
package dev.ashlar.store.kv;
