/** Requests to the API server of Kubernetes, for the safe stop and the coordinators' automatic rollout. */
package dev.ashlar.node.kubernetes;
