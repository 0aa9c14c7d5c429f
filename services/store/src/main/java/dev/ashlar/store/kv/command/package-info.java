/**
 * The commands of a shard, with their results, encodings and costs. {@link dev.ashlar.store.kv} applies them.
 */
package dev.ashlar.store.kv.command;
