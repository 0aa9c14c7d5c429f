package dev.ashlar.store.keyspace;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;

import dev.ashlar.common.Limits;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.raft.Command;

/**
 * Command of a keyspace on its way through the log of its shard. In the log it is {@value #KIND}, with which no other
 * command begins, and the encoded message.
 */
public final class KeyspaceSubmission implements Command {

    private static final byte KIND = 'K';
    private static final int RECURSION_MAX = 1_000;

    /** Receiver of the outcome. The calls come from the engine thread or the submitter's, and must return at once. */
    public interface Callback {
        void applied(Applied answer);

        void refused(EtcdException error);

        void failed(Failure failure);
    }

    private final KeyspaceCommand command;

    private final byte[] bytes;
    private final int term;
    private final Callback callback;
    private long appliedNanos;

    public KeyspaceSubmission(KeyspaceCommand command, Callback callback) {
        this(command, ANY_TERM, callback);
    }

    public KeyspaceSubmission(KeyspaceCommand command, int term, Callback callback) {
        this.command = command;
        this.term = term;
        this.callback = callback;
        this.bytes = encode(command);
    }

    /**
     * Completes a command on the leader. Below data format 5 a command names no format, as in release 0.7.0.
     *
     * @param format data format at which the cluster is finalized
     */
    public static KeyspaceCommand stamped(KeyspaceCommand.Builder command, long nowMs, int format) {
        return command.setStampMs(nowMs)
                .setFormat(format < DataDirectory.FORMAT_5 ? 0 : Math.min(format, DataDirectory.FORMAT))
                .build();
    }

    /** Whether a part of a backup needs data format 5. An older format would restore its keys without their ttls. */
    public static boolean hasTtls(Restoration part) {
        return part.getRowsList().stream().anyMatch(row -> row.getKey().getTtlMs() != 0);
    }

    /** The bytes of a command in the log. */
    public static byte[] encode(KeyspaceCommand command) {
        byte[] bytes = new byte[1 + command.getSerializedSize()];
        bytes[0] = KIND;
        try {
            command.writeTo(CodedOutputStream.newInstance(bytes, 1, bytes.length - 1));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes;
    }

    /** Whether these are the bytes of a keyspace's command. */
    public static boolean is(byte[] command) {
        return command.length > 1 && command[0] == KIND;
    }

    static KeyspaceCommand read(byte[] command) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(command, 1, command.length - 1);
        // Whatever the leader has accepted must be readable: a client's request is one level deeper here.
        in.setRecursionLimit(RECURSION_MAX);
        return KeyspaceCommand.parseFrom(in);
    }

    public KeyspaceCommand command() {
        return command;
    }

    public Callback callback() {
        return callback;
    }

    @Override
    public byte[] bytes() {
        return bytes;
    }

    @Override
    public int term() {
        return term;
    }

    @Override
    public int tenant() {
        return tenant(command);
    }

    /** A key table that is not listed uses the share of {@code default}. */
    static int tenant(KeyspaceCommand command) {
        return Math.max(Keyspaces.DEFAULT, command.getKeyspace());
    }

    /** An expiry names the deadline that it saw, so a keep-alive that overtakes it cancels it. */
    @Override
    public Priority priority() {
        return switch (command.getRequestCase()) {
            case LEASE_KEEP_ALIVE -> Priority.KEEP_ALIVE;
            case LEASE_EXPIRY, KEY_EXPIRY, CLEANING -> Priority.EXPIRY;
            default -> Priority.NORMAL;
        };
    }

    void took(long nanos) {
        appliedNanos = nanos;
    }

    @Override
    public long appliedNanos() {
        return appliedNanos;
    }

    @Override
    public int rows() {
        return switch (command.getRequestCase()) {
            case TXN -> rows(command.getTxn());
            case DELETE_RANGE -> command.getDeleteRange().getRangeEnd().isEmpty() ? 1 : Limits.ENTRY_ROWS_MAX;

            // The list of the keyspaces is one row, but a long one, and so are the users of a keyspace.
            case LEASE_REVOKE,
                    LEASE_EXPIRY,
                    CLEANING,
                    CREATION,
                    DELETION,
                    JOINING,
                    MIGRATION,
                    RESTORATION,
                    AUTH_CHANGE -> Limits.ENTRY_ROWS_MAX;
            default -> 1;
        };
    }

    /** The number of steps, or as many as an entry may have when one of them is for a range or a revision. */
    public static int rows(TxnRequest txn) {
        boolean hasRange = hasRange(txn.getSuccessList()) || hasRange(txn.getFailureList());
        for (int i = 0; i < txn.getCompareCount(); i++) {
            hasRange |= !txn.getCompare(i).getRangeEnd().isEmpty();
        }
        return hasRange
                ? Limits.ENTRY_ROWS_MAX
                : 1 + txn.getCompareCount() + Math.max(txn.getSuccessCount(), txn.getFailureCount());
    }

    private static boolean hasRange(List<RequestOp> steps) {
        for (RequestOp step : steps) {
            if (step.hasRequestTxn()
                    || !step.getRequestRange().getRangeEnd().isEmpty()
                    || step.getRequestRange().getRevision() > 0
                    || !step.getRequestDeleteRange().getRangeEnd().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void failed(Failure failure) {
        callback.failed(failure);
    }
}
