/** Adapts {@link dev.ashlar.common.admission.Load}, which has the limits of a keyspace, to etcd's port. */
package dev.ashlar.etcd.load;
