/**
 * Clusters with names, in a file of the user: what {@code --context} chooses among, and {@code ashlar context} keeps.
 */
package dev.ashlar.cli.context;
