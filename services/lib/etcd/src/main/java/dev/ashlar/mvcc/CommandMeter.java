package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;

/** Measures the work that commands would cause on a view of their keyspace, without applying them. Not thread-safe. */
public final class CommandMeter {

    /** Memory for the rows that one step of cleaning deletes. */
    public static final long CLEANING_BYTES = StepLimit.KEY_BYTES_MAX;

    private final Keyspace keyspace;

    public CommandMeter(Keyspace view) throws IOException {
        keyspace = new Keyspace(view.rows(), view.rows.keyspace(), ReadBudget.ofCommands());
    }

    /** Whether a command may delete keys that it does not name. */
    public static boolean deletesStoredKeys(KeyspaceCommand command) {
        return switch (command.getRequestCase()) {
            case LEASE_REVOKE, LEASE_EXPIRY -> true;
            case DELETE_RANGE -> !command.getDeleteRange().getRangeEnd().isEmpty();
            case TXN ->
                deletesRange(command.getTxn().getSuccessList())
                        || deletesRange(command.getTxn().getFailureList());
            default -> false;
        };
    }

    private static boolean deletesRange(List<RequestOp> steps) {
        for (RequestOp step : steps) {
            if (!step.getRequestDeleteRange().getRangeEnd().isEmpty()
                    || (step.hasRequestTxn()
                            && (deletesRange(step.getRequestTxn().getSuccessList())
                                    || deletesRange(step.getRequestTxn().getFailureList())))) {
                return true;
            }
        }
        return false;
    }

    /** Measures the keys that the first log entry of a lease's revocation or expiry deletes. */
    public DeletionSize ofLease(KeyspaceCommand end) throws IOException {
        DeletionSize size = new DeletionSize();
        StepLimit limit = new StepLimit(MvccKeyspace.REVOKED_KEYS_MAX, MvccKeyspace.REVOKED_BYTES_MAX);
        keyspace.leases.forEachKeyAfter(lease(end), ByteString.EMPTY, key -> {
            size.add(key, true);
            return limit.add(key.size());
        });
        return size;
    }

    /**
     * Measures the keys in the range deletions of a command; empty if they exceed {@code bytesMax}, or the number of
     * keys that a command may delete.
     *
     * @param isExact whether the command will be applied to exactly the keys of this view. Otherwise all branches of a
     *     transaction count
     */
    public Optional<DeletionSize> ofRanges(KeyspaceCommand command, boolean isExact, long bytesMax) throws IOException {
        DeletionSize size = new DeletionSize();
        keyspace.budget.beginEntry();
        keyspace.budget.begin();
        try {
            List<RequestOp> steps =
                    isExact && command.hasTxn() ? EtcdTxn.chosenSteps(keyspace, command.getTxn()) : steps(command);
            for (KeyRange range : disjointDeletions(steps)) {
                keyspace.versions.newestIn(range, found -> {
                    size.add(found.key(), found.version());
                    return size.bytes() <= bytesMax;
                });
                if (size.bytes() > bytesMax) {
                    return Optional.empty();
                }
            }
            return Optional.of(size);
        } catch (EtcdException refused) {
            // Any other error comes from a compare. Applying the command meets the same error before it deletes a key.
            return refused.error() == EtcdError.TOO_MANY_KEYS ? Optional.empty() : Optional.of(size);
        }
    }

    /** The ranges that the steps delete, merged so that they do not overlap. */
    private static List<KeyRange> disjointDeletions(List<RequestOp> steps) {
        List<KeyRange> ranges = steps.stream()
                .map(RequestOp::getRequestDeleteRange)
                .map(deletion -> new KeyRange(deletion.getKey(), deletion.getRangeEnd()))
                .filter(range -> !range.isOneKey() && !range.isEmpty())
                .sorted((one, other) -> KeyRange.compare(one.key(), other.key()))
                .toList();
        List<KeyRange> disjoint = new ArrayList<>();
        for (KeyRange range : ranges) {
            if (disjoint.isEmpty() || !disjoint.getLast().contains(range.key())) {
                disjoint.add(range);
            } else if (!disjoint.getLast().covers(range)) {
                disjoint.add(new KeyRange(disjoint.removeLast().key(), range.end()));
            }
        }
        return disjoint;
    }

    public static boolean endsLease(KeyspaceCommand command) {
        return command.hasLeaseRevoke() || command.hasLeaseExpiry();
    }

    private static long lease(KeyspaceCommand end) {
        return end.hasLeaseRevoke()
                ? end.getLeaseRevoke().getID()
                : end.getLeaseExpiry().getLease();
    }

    /**
     * The keys that a light command (see the store's {@code CommandWeight}) may change, apart from those in range
     * deletions. Of a lease's keys, returns only as many as {@link #cleaningBytes} needs.
     */
    public List<ByteString> changedKeys(KeyspaceCommand command) throws IOException {
        if (endsLease(command)) {
            return keyspace.leases.keys(lease(command), (int) MvccKeyspace.CLEANING_DEBT_MAX);
        }
        if (command.hasKeyExpiry()) {
            return List.of(command.getKeyExpiry().getKey());
        }
        return steps(command).stream()
                .filter(step -> step.hasRequestPut() || step.hasRequestDeleteRange())
                .map(step -> step.hasRequestPut()
                        ? step.getRequestPut().getKey()
                        : step.getRequestDeleteRange().getKey())
                .toList();
    }

    /**
     * Estimates a command's share of the memory that cleaning steps need. While a keyspace is being cleaned, its writes
     * trigger cleaning steps in proportion to the size of the values that they replace, so an entry of small puts may
     * cause hundreds of steps.
     */
    public long cleaningBytes(List<ByteString> changedKeys, int commandBytes) throws IOException {
        long debt = Revision.debtOf(commandBytes) - 1L;
        for (int i = 0; i < changedKeys.size() && debt < MvccKeyspace.CLEANING_DEBT_MAX; i++) {
            debt += Revision.debtOf(keyspace.versions
                    .newest(changedKeys.get(i))
                    .map(KeyVersion::getBytes)
                    .orElse(0));
        }
        return CLEANING_BYTES * Math.min(debt, MvccKeyspace.CLEANING_DEBT_MAX) / MvccKeyspace.CLEANING_DEBT_MAX;
    }

    /** The operations of a command, in all branches. */
    private static List<RequestOp> steps(KeyspaceCommand command) {
        return switch (command.getRequestCase()) {
            case PUT ->
                List.of(RequestOp.newBuilder().setRequestPut(command.getPut()).build());
            case DELETE_RANGE ->
                List.of(RequestOp.newBuilder()
                        .setRequestDeleteRange(command.getDeleteRange())
                        .build());
            case TXN -> steps(command.getTxn()).toList();
            default -> List.of();
        };
    }

    private static Stream<RequestOp> steps(TxnRequest txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                .flatMap(step -> step.hasRequestTxn() ? steps(step.getRequestTxn()) : Stream.of(step));
    }
}
