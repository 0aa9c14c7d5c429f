/**
 * The write-ahead log that all Raft groups of a process share: {@link dev.ashlar.raft.log.SharedLog}, used only by the
 * engine. One fdatasync makes the new records of all groups durable. The format and its reasons are in
 * docs/adr/002-write-ahead-log.md.
 *
 * <p>How recovery treats a position without a valid record, the <em>torn-tail rule</em>: records are written in
 * numbered batches, and each batch only after the previous one is durable. So only the last batch can be torn, at any
 * place in it. A valid record of a batch <em>after</em> the one that contains the position proves that the missing data
 * was durable, and perhaps acknowledged. Then the log is damaged, and the start is refused with nothing changed
 * ({@link dev.ashlar.raft.log.LogCorruptException}). Without such a record, no sync of the batch is known to have
 * completed, so nothing in it counts as acknowledged, and the log is cut at that position. To have this proof nearly
 * always, the BEGIN of the next batch is written directly after each sync, and a clean close syncs it.
 *
 * <p>This package never interprets payloads, never decides which entries may be released, and never retries a failed
 * sync.
 */
package dev.ashlar.raft.log;
