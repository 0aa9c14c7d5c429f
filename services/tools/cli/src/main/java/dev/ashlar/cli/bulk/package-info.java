/**
 * Many keys at once: reading files of other tools, and writing through {@code POST /v1/batch}. Used by import, export
 * and restore.
 */
package dev.ashlar.cli.bulk;
