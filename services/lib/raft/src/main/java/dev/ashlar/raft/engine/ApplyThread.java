package dev.ashlar.raft.engine;

import java.util.concurrent.Executor;

/**
 * The thread that applies heavy entries for all groups of a process.
 *
 * @param executor runs one task at a time, in order
 * @param takesAllEntries whether every entry with commands counts as heavy; for tests
 */
record ApplyThread(Executor executor, boolean takesAllEntries) {}
