package dev.ashlar.store.kv.command;

/** Lock that is held, with its name. */
public record HeldLock(String name, LockHolder holder) {}
