/** Backups as files and streams: downloading one from a store, verifying it, and reading its keys. */
package dev.ashlar.backup.file;
