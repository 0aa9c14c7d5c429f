package dev.ashlar.store.kv;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

import dev.ashlar.common.backup.ShardManifest;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvCommandCodec;
import dev.ashlar.store.kv.command.KvEnvelope;
import dev.ashlar.store.kv.command.Precondition;

/**
 * Applies commands to a seed or a checkpoint, which has no log. A refused command changes nothing, and is not reported.
 */
record SeedEntries(KvStateMachine state) {
    /** Number of log indexes that a seed skips, so that an empty learner never seems to have almost caught up. */
    private static final long SKIPPED_ENTRIES = 1_000_000;

    void apply(KvCommand command) throws IOException {
        apply(KvCommandCodec.encode(KvEnvelope.of(command, 0, Optional.empty())));
    }

    void apply(KeyspaceCommand.Builder command) throws IOException {
        apply(KeyspaceSubmission.encode(command.build()));
    }

    private void apply(byte[] command) throws IOException {
        state.apply(new LogEntry(state.appliedIndex() + 1, List.of(command), List.of()));
        state.endOfTurn();
    }

    /** Writes the key that records the restore. The keys must still be open. */
    void mark(String value) throws IOException {
        // Delete first: a full keyspace refuses the put, and must not keep the value from the backed-up cluster.
        apply(new KvCommand.Delete(ShardManifest.RESTORE_MARK, Precondition.NONE));
        apply(new KvCommand.Put(
                ShardManifest.RESTORE_MARK,
                value.getBytes(StandardCharsets.UTF_8),
                "text/plain",
                Precondition.NONE,
                0));
    }

    /** Advances the applied index by {@link #SKIPPED_ENTRIES}. Must follow the last command. */
    void end() throws IOException {
        state.advance(state.appliedIndex() + SKIPPED_ENTRIES);
    }

    void flush() throws IOException {
        // Taking a snapshot flushes the state and throws on failure. Closing the state would only log the failure.
        state.snapshot().close();
    }
}
