/**
 * The latest changes of a shard. The state machine records them, and the watches of the HTTP API read them.
 */
package dev.ashlar.store.kv.history;
