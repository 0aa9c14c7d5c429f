package dev.ashlar.store.forward.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import dev.ashlar.raft.Command;
import dev.ashlar.store.kv.command.KvFrames;

/** Commands and their outcomes between stores, as bytes. Pure. */
public final class CommandWire {
    private static final int APPLIED = 0;

    private CommandWire() {}

    static byte[] calls(List<CommandCall> calls) {
        List<byte[]> frames = new ArrayList<>(calls.size());
        for (CommandCall call : calls) {
            frames.add(KvFrames.command(new KvFrames.Sent(
                    call.command(), call.idempotencyKey(), call.fence(), call.keyspace(), call.isReplay())));
        }
        return KvFrames.join(frames);
    }

    /**
     * Nothing when the bytes are no list of commands that this version knows.
     *
     * @param arrivedNanos see {@link Attempt}
     */
    public static Optional<List<CommandCall>> readCalls(byte[] bytes, long arrivedNanos) {
        Optional<List<byte[]>> frames = KvFrames.split(bytes);
        if (frames.isEmpty()) {
            return Optional.empty();
        }
        List<CommandCall> calls = new ArrayList<>();
        for (byte[] frame : frames.get()) {
            Optional<KvFrames.Sent> sent = KvFrames.readCommand(frame);
            if (sent.isEmpty()) {
                return Optional.empty();
            }
            KvFrames.Sent one = sent.get();
            Optional<Attempt> attempt = one.idempotencyKey().isPresent()
                    ? Optional.of(new Attempt(one.isReplay(), arrivedNanos))
                    : Optional.empty();
            calls.add(new CommandCall(one.command(), one.idempotencyKey(), one.fence(), one.keyspace(), attempt));
        }
        return Optional.of(calls);
    }

    public static byte[] told(List<GroupResult> told) {
        List<byte[]> frames = new ArrayList<>(told.size());
        for (GroupResult one : told) {
            frames.add(
                    switch (one) {
                        case GroupResult.Result(var result) -> KvFrames.tagged(APPLIED, KvFrames.result(result));
                        case GroupResult.Failure(var failure) -> new byte[] {(byte) (1 + failure.ordinal())};
                    });
        }
        return KvFrames.join(frames);
    }

    /** Nothing when the bytes are not the outcomes of {@code count} commands. */
    static Optional<List<GroupResult>> readTold(byte[] bytes, int count) {
        Optional<List<byte[]>> frames = KvFrames.split(bytes);
        if (frames.isEmpty() || frames.get().size() != count) {
            return Optional.empty();
        }
        List<GroupResult> told = new ArrayList<>();
        for (byte[] frame : frames.get()) {
            if (frame.length > 0 && frame[0] == APPLIED) {
                var result = KvFrames.readResult(frame, 1);
                if (result.isEmpty()) {
                    return Optional.empty();
                }
                told.add(new GroupResult.Result(result.get()));
            } else if (frame.length == 1 && frame[0] >= 1 && frame[0] <= Command.Failure.values().length) {
                told.add(new GroupResult.Failure(Command.Failure.values()[frame[0] - 1]));
            } else {
                return Optional.empty();
            }
        }
        return Optional.of(told);
    }
}
