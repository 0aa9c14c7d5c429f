/** The rules of which package may use which, for all modules. */
package dev.ashlar.acceptance.layers;
