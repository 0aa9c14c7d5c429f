/**
 * Backup and restore as a client of the stores. The command line and the Kubernetes Jobs are two front ends of this one
 * implementation.
 *
 * <ul>
 *   <li>{@code file} downloads, verifies and lists backups; {@code common.backup} is their format.
 *   <li>{@code restore} writes a backup into a cluster.
 *   <li>{@code s3} keeps backups in a bucket. No other package uses the AWS SDK.
 *   <li>{@code job} has the commands of the Jobs, which the entry point of the store runs.
 * </ul>
 */
package dev.ashlar.backup;
