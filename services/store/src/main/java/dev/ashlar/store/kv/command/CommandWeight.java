package dev.ashlar.store.kv.command;

import java.io.IOException;
import java.util.List;
import java.util.function.IntToLongFunction;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;

import dev.ashlar.common.Limits;
import dev.ashlar.etcd.proto.Compare;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.raft.Scope;
import dev.ashlar.store.keyspace.KeyspaceSubmission;

/**
 * The work of a command, estimated from its bytes in the log. Every replica weighs every command, so this class skips
 * over keys and values and decodes nothing. A command is heavy unless it is known to be light. The weight chooses the
 * thread that applies an entry, and never changes its result.
 *
 * @param scope the keyspace that the command may change, or {@link Scope#ALL}. The key table and the locks of a shard
 *     count as {@link Keyspaces#DEFAULT}
 * @param operations number of operations on single keys; at least {@link #HEAVY} when the work depends on stored data
 */
public record CommandWeight(int scope, int operations) {
    /** Number of operations from which an entry is heavy: one more than a full batch of puts. */
    public static final int HEAVY = Limits.BATCH_COMMANDS_MAX + 1;

    public static final CommandWeight UNKNOWN = new CommandWeight(Scope.ALL, HEAVY);

    /** @param operationsMax tells how many operations a scope can take before a step of cleaning may be due */
    public static boolean isHeavy(List<byte[]> commands, IntToLongFunction operationsMax) {
        long operations = 0;
        long max = HEAVY - 1;
        int lastScope = Scope.ALL;
        for (byte[] command : commands) {
            CommandWeight weight = of(command);
            if (weight.scope != lastScope) {
                lastScope = weight.scope;
                max = Math.min(max, operationsMax.applyAsLong(lastScope));
            }
            operations += weight.operations;
            if (operations > max) {
                return true;
            }
        }
        return false;
    }

    public static CommandWeight of(byte[] command) {
        if (!KeyspaceSubmission.is(command)) {
            return KvCommandCodec.weigh(command);
        }
        try {
            return ofKeyspaceCommand(CodedInputStream.newInstance(command, 1, command.length - 1));
        } catch (IOException malformed) {
            return UNKNOWN;
        }
    }

    /**
     * Weighs a command of etcd's API. Protobuf writes fields in the order of their numbers, so the keyspace precedes
     * the request.
     */
    private static CommandWeight ofKeyspaceCommand(CodedInputStream in) throws IOException {
        int tag = in.readTag();
        if (WireFormat.getTagFieldNumber(tag) == KeyspaceCommand.STAMP_MS_FIELD_NUMBER) {
            in.skipField(tag);
            tag = in.readTag();
        }
        int scope = Keyspaces.DEFAULT;
        if (WireFormat.getTagFieldNumber(tag) == KeyspaceCommand.KEYSPACE_FIELD_NUMBER) {
            int number = in.readUInt32();
            scope = number == Keyspaces.UNLISTED ? Keyspaces.DEFAULT : number;
            tag = in.readTag();
        }
        return switch (KeyspaceCommand.RequestCase.forNumber(WireFormat.getTagFieldNumber(tag))) {
            case PUT -> new CommandWeight(scope, operations(in, tag, Part.PUT));
            case LEASE_GRANT, LEASE_KEEP_ALIVE, KEY_EXPIRY -> new CommandWeight(scope, 1);
            case DELETE_RANGE -> new CommandWeight(scope, operations(in, tag, Part.DELETION));
            case TXN -> new CommandWeight(scope, operations(in, tag, Part.TXN));
            case COMPACTION, LEASE_REVOKE, LEASE_EXPIRY, CLEANING, AUTH_CHANGE, RESTORATION ->
                new CommandWeight(scope, HEAVY);
            case CREATION, DELETION, JOINING, MIGRATION, REQUEST_NOT_SET -> UNKNOWN;
            case null -> UNKNOWN;
        };
    }

    /** The messages of etcd's API whose fields decide the weight. */
    private enum Part {
        TXN,
        COMPARE,
        STEP,
        PUT,
        RANGE,
        DELETION
    }

    /** Counts the operations in the message that follows a tag, including both branches of a transaction. */
    private static int operations(CodedInputStream in, int messageTag, Part part) throws IOException {
        if (WireFormat.getTagWireType(messageTag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
            return skip(in, messageTag, HEAVY);
        }
        int outerLimit = in.pushLimit(in.readRawVarint32());
        int operations = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            operations = Math.min(HEAVY, operations + operationsOfField(in, tag, part));
        }
        in.popLimit(outerLimit);
        return Math.max(1, operations);
    }

    /**
     * Counts the operations in one field. Its presence is enough to decide, since protobuf omits a field with its
     * default value, such as an empty {@code range_end}.
     */
    private static int operationsOfField(CodedInputStream in, int tag, Part part) throws IOException {
        int field = WireFormat.getTagFieldNumber(tag);
        return switch (part) {
            case TXN ->
                switch (field) {
                    case TxnRequest.COMPARE_FIELD_NUMBER -> operations(in, tag, Part.COMPARE);
                    case TxnRequest.SUCCESS_FIELD_NUMBER, TxnRequest.FAILURE_FIELD_NUMBER ->
                        operations(in, tag, Part.STEP);
                    default -> skip(in, tag, 0);
                };
            case STEP ->
                switch (field) {
                    case RequestOp.REQUEST_PUT_FIELD_NUMBER -> operations(in, tag, Part.PUT);
                    case RequestOp.REQUEST_RANGE_FIELD_NUMBER -> operations(in, tag, Part.RANGE);
                    case RequestOp.REQUEST_DELETE_RANGE_FIELD_NUMBER -> operations(in, tag, Part.DELETION);
                    default -> skip(in, tag, HEAVY);
                };
            case RANGE ->
                switch (field) {
                    case RangeRequest.RANGE_END_FIELD_NUMBER, RangeRequest.REVISION_FIELD_NUMBER ->
                        skip(in, tag, HEAVY);
                    default -> skip(in, tag, 0);
                };
            case PUT -> skip(in, tag, field == PutRequest.IGNORE_VALUE_FIELD_NUMBER ? HEAVY : 0);
            case COMPARE -> skip(in, tag, field == Compare.RANGE_END_FIELD_NUMBER ? HEAVY : 0);
            case DELETION -> skip(in, tag, field == DeleteRangeRequest.RANGE_END_FIELD_NUMBER ? HEAVY : 0);
        };
    }

    private static int skip(CodedInputStream in, int tag, int operations) throws IOException {
        in.skipField(tag);
        return operations;
    }
}
