/** Named clusters, saved in a per-user file. {@code ashlar context} edits them, and {@code --context} selects one. */
package dev.ashlar.cli.context;
