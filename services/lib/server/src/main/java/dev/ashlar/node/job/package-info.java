/** Obsolete commands that stores and coordinators accept as no-ops, since Jobs in older manifests still run them. */
package dev.ashlar.node.job;
