package dev.ashlar.raft.engine;

import java.util.Arrays;
import java.util.function.Consumer;

import dev.ashlar.raft.Command;

/** A numbered command that reports its outcome to the history. */
record SimCommand(long number, int bytesMin, int term, Runnable acknowledged, Consumer<Failure> onFailure)
        implements Command {
    SimCommand(long number, int bytesMin, Runnable acknowledged, Consumer<Failure> onFailure) {
        this(number, bytesMin, ANY_TERM, acknowledged, onFailure);
    }

    SimCommand(long number, Runnable acknowledged, Consumer<Failure> onFailure) {
        this(number, 0, acknowledged, onFailure);
    }

    @Override
    public byte[] bytes() {
        byte[] encoded = SimState.encode(number);
        return Arrays.copyOf(encoded, Math.max(encoded.length, bytesMin));
    }

    @Override
    public void failed(Failure failure) {
        onFailure.accept(failure);
    }
}
