/** Prometheus' text format, for the pages that Micrometer does not write: etcd's metrics and the archiver's. */
package dev.ashlar.common.metrics;
