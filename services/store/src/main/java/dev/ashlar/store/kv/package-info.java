/**
 * Keys of one shard: the commands ({@link dev.ashlar.store.kv.command.KvCommand}), what they do when they are applied ({@link
 * dev.ashlar.store.kv.KvStateMachine}), how keys are read ({@link dev.ashlar.store.kv.KvReader}), and how the pages of
 * several shards become one ({@link dev.ashlar.store.kv.scan.ScanMerge}).
 *
 * <p>The HTTP layer submits {@link dev.ashlar.store.kv.command.KvSubmission}s and reads; the engine applies. This package knows
 * nothing of HTTP, of clocks or of other shards, and only a command that came through the log ever changes a key.
 *
 * <p>What a command does is part of the data format, since stores of two versions apply the same log. All present kinds
 * of commands, and all limits that are checked when a command is applied, belong to format 1, the first. A further one
 * needs a format of its own ({@link dev.ashlar.common.disk.DataDirectory#FORMAT}), and may be submitted only once the
 * cluster is finalized at that format, since an older store ignores commands that it does not know. So each command
 * names the format by whose rules it is applied. For the changes in format 2 see
 * {@link dev.ashlar.store.kv.IdempotencyWindow#keeps}, for format 3 {@link dev.ashlar.store.keyspace}. Format 4 keeps
 * the keys in the MVCC table of a keyspace ({@link dev.ashlar.store.kv.TableStore}). A command in the log of each shard
 * switches to it, and {@link dev.ashlar.store.legacy} applies the entries before that one. Format 5 needs no
 * migration: it gives every keyspace the whole HTTP API, and versions the time of their change.
 */
package dev.ashlar.store.kv;
