/** The commands and options of {@code ashlar} against real clusters. */
package dev.ashlar.acceptance.cli;
