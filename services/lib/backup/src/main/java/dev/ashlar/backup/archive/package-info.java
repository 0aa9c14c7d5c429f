/**
 * The archive of a cluster in S3 (docs/backup-format.md): its objects, the periods that they can recover, and their
 * retention. The archiver writes it, and the store's {@code recover} command replays it. Nothing here interprets an
 * entry or a checkpoint.
 */
package dev.ashlar.backup.archive;
