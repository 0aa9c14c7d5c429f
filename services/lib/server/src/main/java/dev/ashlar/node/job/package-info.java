/**
 * Commands of Kubernetes Jobs that run with the images of the services: the nightly backup, and the restore into a new
 * cluster. The entry points of store and coordinator call {@link dev.ashlar.node.job.JobCommand} before the framework
 * starts.
 */
package dev.ashlar.node.job;
