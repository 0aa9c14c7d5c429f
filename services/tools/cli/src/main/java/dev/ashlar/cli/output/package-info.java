/** Formats responses as tables for people and as JSON for programs. Nothing here uses the network. */
package dev.ashlar.cli.output;
