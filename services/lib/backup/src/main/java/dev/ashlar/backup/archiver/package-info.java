/**
 * The archiver: a process without a disk that copies the committed entries and daily checkpoints of a cluster to S3
 * (docs/adr/018-continuous-backup.md). {@link dev.ashlar.backup.archiver.Archiver} starts its threads. The stores never
 * wait for it, and it never writes a key.
 */
package dev.ashlar.backup.archiver;
