/** Writes a verified backup into a cluster, by the HTTP API of the stores. {@code Restore} has the steps. */
package dev.ashlar.backup.restore;
