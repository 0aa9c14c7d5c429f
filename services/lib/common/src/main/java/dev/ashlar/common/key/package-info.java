/** Maps keys to shards. Pure functions; the shard of a key never changes for a given number of shards. */
package dev.ashlar.common.key;
