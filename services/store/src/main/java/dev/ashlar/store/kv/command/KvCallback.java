package dev.ashlar.store.kv.command;

import dev.ashlar.raft.Command;

/**
 * Callback for the result of a command. Exactly one method is called, once, on the engine thread or the submitter's. It
 * must not block.
 */
public interface KvCallback {
    /** Callback for commands whose result nobody needs. */
    KvCallback NOBODY = new KvCallback() {
        @Override
        public void applied(KvResult result) {}

        @Override
        public void failed(Command.Failure failure) {}
    };

    /** The command was applied, and readers of this replica see its effect. */
    void applied(KvResult result);

    /** The command was not applied, or may not have been. */
    void failed(Command.Failure failure);
}
