package dev.ashlar.store.kv.command;

import dev.ashlar.raft.Command;

/**
 * Command that makes every replica keep a view of its state at the same log index, for a checksum. It changes nothing,
 * not even the shard's time. No other command begins with its first byte, so a release that does not know the command
 * ignores it, and keeps the same state as the releases that know it.
 */
public final class VerifyCommand implements Command {
    private static final byte KIND = 'V';

    /** Whether these are the bytes of a verify command. */
    public static boolean is(byte[] command) {
        return command.length == 1 && command[0] == KIND;
    }

    @Override
    public byte[] bytes() {
        return new byte[] {KIND};
    }

    /** Does nothing, since the next verification comes soon enough. */
    @Override
    public void failed(Failure failure) {
        // No request waits for this command.
    }
}
