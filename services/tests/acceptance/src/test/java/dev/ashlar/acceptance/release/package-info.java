/** Compatibility with released versions: their data, their processes and their programs. */
package dev.ashlar.acceptance.release;
