/**
 * Bulk operations: reading folders and the files of other tools ({@link dev.ashlar.cli.bulk.ImportSource}), and writing
 * through {@code POST /v1/batch}. Used by import, diff and restore.
 */
package dev.ashlar.cli.bulk;
