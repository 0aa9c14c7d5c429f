/** One shard with much data under the load of a Kubernetes API server, and its recovery. */
package dev.ashlar.measure.large;
