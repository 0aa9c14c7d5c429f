/**
 * The rules for HTTP calls between the processes of a cluster, on a network with proxies, failing DNS and reused
 * addresses: see {@link dev.ashlar.access.peer.PeerRules}. {@link dev.ashlar.access.Access} applies them to every
 * request that it sends or filters. Nothing here authenticates a process.
 */
package dev.ashlar.access.peer;
