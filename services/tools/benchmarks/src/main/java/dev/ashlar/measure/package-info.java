/**
 * The figures of docs/benchmarks.md, each by one command of {@code make bench-...}: clusters that are started for it,
 * compared with etcd or with an earlier state of themselves. The load comes from {@code services/tools/cli}, which users
 * have as {@code ashlar bench}.
 */
package dev.ashlar.measure;
