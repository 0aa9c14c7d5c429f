/** Backups of a running cluster, restored into one of another size, and recovery from the disk of a dead store. */
package dev.ashlar.acceptance.backup;
