/**
 * The rules for HTTP calls between the processes of a cluster, on a network with proxies, failing DNS and reused
 * addresses. {@link dev.ashlar.access.Access} applies them to requests. Nothing here authenticates a process.
 */
package dev.ashlar.access.peer;
