/**
 * Client of the Kubernetes API server. Pods use it to decide when they may shut down and to verify logins, and
 * coordinators to run automatic rolling upgrades.
 */
package dev.ashlar.node.kubernetes;
