/**
 * Backups (docs/backup-format.md): every shard as it is at one revision.
 *
 * <p>{@link dev.ashlar.store.backup.BackupRoute} streams one from a running cluster.
 * {@link dev.ashlar.store.backup.Recovery} makes the same file offline, from the disks of stores that cannot run any
 * more, and {@link dev.ashlar.store.backup.ArchiveRecovery} from an archive, which
 * {@link dev.ashlar.store.backup.ArchiveRoute} feeds. Reading a shard blocks, so it never runs on an event loop. Nothing here writes to a shard.
 */
package dev.ashlar.store.backup;
