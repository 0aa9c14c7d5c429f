/** Commands of Kubernetes Jobs of earlier versions, which the entry points of store and coordinator still accept. */
package dev.ashlar.node.job;
