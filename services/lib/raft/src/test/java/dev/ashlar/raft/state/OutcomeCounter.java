package dev.ashlar.raft.state;

import dev.ashlar.raft.Command;

/** A command that counts the reported outcomes. */
final class OutcomeCounter implements Command {
    private final byte[] bytes;
    volatile int applied;
    volatile int failed;

    OutcomeCounter(String command) {
        bytes = Register.bytes(command);
    }

    synchronized void applied() {
        applied++;
    }

    @Override
    public byte[] bytes() {
        return bytes;
    }

    @Override
    public synchronized void failed(Failure failure) {
        failed++;
    }
}
