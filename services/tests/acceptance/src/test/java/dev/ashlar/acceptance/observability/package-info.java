/** Metrics, events and logs of running processes, and the page that lists the metrics. */
package dev.ashlar.acceptance.observability;
