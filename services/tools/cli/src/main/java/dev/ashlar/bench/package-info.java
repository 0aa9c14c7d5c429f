/**
 * {@code ashlar bench}: load against a running cluster. The options and the run are here; load, protocols and tables
 * have packages of their own.
 */
package dev.ashlar.bench;
