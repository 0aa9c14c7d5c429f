/**
 * Graceful shutdown ("safe stop") of stores and coordinators: a process that is told to stop keeps serving its API
 * until the cluster can do without it.
 */
package dev.ashlar.node.stop;
