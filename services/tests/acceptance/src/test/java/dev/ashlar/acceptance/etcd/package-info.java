/** etcd's API in front of a cluster: through every store, under faults, and judged by public test suites. */
package dev.ashlar.acceptance.etcd;
