/**
 * {@code ashlar bench}, which generates load against a running cluster. This package has the options and the entry
 * point; the load generator, the protocols and the reports are in subpackages.
 */
package dev.ashlar.bench;
