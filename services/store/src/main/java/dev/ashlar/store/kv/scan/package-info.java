/** Lists of keys: a page of one shard, the merge of several shards, and the cursor. This package only reads. */
package dev.ashlar.store.kv.scan;
