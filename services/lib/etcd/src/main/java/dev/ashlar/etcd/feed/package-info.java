/**
 * Changes on their way from the table to watches, in pages whose memory is reserved before they are read. The watches of an
 * event loop share each page and its encoded events, and an index that wakes only the watches of the changed keys.
 * The backend of a keyspace owns a {@link dev.ashlar.etcd.feed.ChangePages};
 * {@code watch} reads from it.
 */
package dev.ashlar.etcd.feed;
