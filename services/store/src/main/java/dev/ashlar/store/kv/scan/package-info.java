/**
 * Lists of keys: a page of one shard, the merge of several shards, and the cursor. Changes nothing.
 */
package dev.ashlar.store.kv.scan;
