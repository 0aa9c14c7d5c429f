/** Requests to the API server of Kubernetes, for a store's safe stop and the coordinators' automatic rollout. */
package dev.ashlar.node.kubernetes;
