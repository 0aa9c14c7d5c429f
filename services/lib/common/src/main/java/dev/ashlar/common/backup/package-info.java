/**
 * The backup file format (docs/backup-format.md). {@link dev.ashlar.common.backup.BackupWriter} and
 * {@link dev.ashlar.common.backup.ShardSection} write it, and {@link dev.ashlar.common.backup.BackupReader} reads it
 * and verifies everything.
 *
 * <p>Stores write backups from their replicas. The command line writes them from the disk of a dead store, and restores
 * them. Memory is bounded by one frame. The package uses neither HTTP nor RocksDB nor a clock.
 */
package dev.ashlar.common.backup;
