package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.Compare;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.DeleteRangeResponse;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.PutResponse;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.ResponseHeader;
import dev.ashlar.etcd.proto.ResponseOp;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.etcd.proto.TxnResponse;

/**
 * Execution of one transaction.
 *
 * <ol>
 *   <li>All compares, those of nested transactions included, are evaluated before the first change. They choose a
 *       branch in each transaction.
 *   <li>The steps run in order, and each sees the changes of the previous ones. When one cannot be applied, the whole
 *       transaction is refused.
 * </ol>
 */
public final class EtcdTxn {
    /** The changes of the revision that a request writes. */
    public interface Writes {
        PutResponse put(PutRequest put) throws IOException;

        DeleteRangeResponse deleteRange(DeleteRangeRequest request) throws IOException;

        /** Revision of the keyspace after the changes so far. */
        long current();
    }

    private final Keyspace keyspace;
    private final Versions versions;
    private final Writes revision;
    /** Whether the compares held, for the transaction and each nested one, in the order of execution. */
    private final Queue<Boolean> branches = new ArrayDeque<>();

    private EtcdTxn(Keyspace keyspace, Versions versions, Writes revision) {
        this.keyspace = keyspace;
        this.versions = versions;
        this.revision = revision;
    }

    public static TxnResponse run(Keyspace keyspace, Versions versions, Writes revision, TxnRequest txn)
            throws IOException {
        EtcdTxn run = new EtcdTxn(keyspace, versions, revision);
        run.choose(txn, step -> {});
        return run.execute(txn);
    }

    /** The steps that a transaction would run, those of nested transactions included. */
    static List<RequestOp> chosenSteps(Keyspace keyspace, TxnRequest txn) throws IOException {
        List<RequestOp> steps = new ArrayList<>();
        new EtcdTxn(keyspace, keyspace.versions, new Revision(keyspace, Sequencer.NONE)).choose(txn, steps::add);
        return steps;
    }

    private void choose(TxnRequest txn, Consumer<RequestOp> chosen) throws IOException {
        boolean holds = true;
        for (Compare compare : txn.getCompareList()) {
            holds = holds && holds(compare);
        }
        branches.add(holds);
        for (RequestOp step : steps(txn, holds)) {
            if (step.hasRequestTxn()) {
                choose(step.getRequestTxn(), chosen);
            } else {
                chosen.accept(step);
            }
        }
    }

    private static List<RequestOp> steps(TxnRequest txn, boolean holds) {
        return holds ? txn.getSuccessList() : txn.getFailureList();
    }

    private TxnResponse execute(TxnRequest txn) throws IOException {
        boolean holds = branches.remove();
        TxnResponse.Builder answer = TxnResponse.newBuilder().setSucceeded(holds);
        for (RequestOp step : steps(txn, holds)) {
            ResponseOp.Builder result = ResponseOp.newBuilder();
            switch (step.getRequestCase()) {
                case REQUEST_PUT ->
                    result.setResponsePut(
                            revision.put(step.getRequestPut()).toBuilder().setHeader(header()));
                case REQUEST_DELETE_RANGE ->
                    result.setResponseDeleteRange(revision.deleteRange(step.getRequestDeleteRange()).toBuilder()
                            .setHeader(header()));
                case REQUEST_RANGE -> {
                    keyspace.budget.beginRange();
                    result.setResponseRange(
                            keyspace.rangeOf(step.getRequestRange()).setHeader(header()));
                }
                case REQUEST_TXN ->
                    result.setResponseTxn(
                            execute(step.getRequestTxn()).toBuilder().setHeader(header()));
                default -> {
                    // A step of a kind that this version does not know does nothing.
                }
            }
            answer.addResponses(result);
        }
        return answer.build();
    }

    private ResponseHeader header() {
        return ResponseHeader.newBuilder().setRevision(revision.current()).build();
    }

    private boolean holds(Compare compare) throws IOException {
        KeyRange range = new KeyRange(compare.getKey(), compare.getRangeEnd());
        if (range.isOneKey()) {
            Optional<KeyVersion> version = versions.newest(compare.getKey());
            return version.isEmpty() ? holdsWithoutKey(compare) : holds(compare, compare.getKey(), version.get());
        }
        keyspace.budget.beginRange();
        if (compare.getTarget() != Compare.CompareTarget.VALUE) {
            return holdsForAll(compare, range);
        }
        List<Versions.Found> all = versions.readableIn(range);
        for (Versions.Found found : all) {
            if (!holds(compare, found.key(), found.version())) {
                return false;
            }
        }
        return !all.isEmpty() || holdsWithoutKey(compare);
    }

    /**
     * Evaluates a compare on every key of a range, without keeping the keys in memory. Visits all keys even after a
     * mismatch, since their number decides whether a command is refused.
     */
    private boolean holdsForAll(Compare compare, KeyRange range) throws IOException {
        Set<Boolean> results = new HashSet<>();
        versions.newestIn(range, found -> {
            results.add(holds(
                    compare, Versions.keyValue(found.key(), found.version()).build()));
            return true;
        });
        return results.isEmpty() ? holdsWithoutKey(compare) : !results.contains(false);
    }

    /** A key that does not exist has no value, not even an empty one, and is zero in everything else. */
    private static boolean holdsWithoutKey(Compare compare) {
        return compare.getTarget() != Compare.CompareTarget.VALUE && holds(compare, KeyValue.getDefaultInstance());
    }

    private boolean holds(Compare compare, ByteString key, KeyVersion version) throws IOException {
        return holds(
                compare,
                compare.getTarget() == Compare.CompareTarget.VALUE
                        ? versions.value(key, version)
                        : Versions.keyValue(key, version).build());
    }

    private static boolean holds(Compare compare, KeyValue found) {
        int order =
                switch (compare.getTarget()) {
                    case VERSION -> Long.compare(found.getVersion(), compare.getVersion());
                    case CREATE -> Long.compare(found.getCreateRevision(), compare.getCreateRevision());
                    case MOD -> Long.compare(found.getModRevision(), compare.getModRevision());
                    case LEASE -> Long.compare(found.getLease(), compare.getLease());
                    case VALUE -> KeyRange.compare(found.getValue(), compare.getValue());
                    case UNRECOGNIZED -> 0;
                };
        return switch (compare.getResult()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case UNRECOGNIZED -> true;
        };
    }

    /** Whether a transaction can change nothing, whichever branches are taken. */
    static boolean readsOnly(TxnRequest txn) {
        return txn.getSuccessList().stream().allMatch(EtcdTxn::readsOnly)
                && txn.getFailureList().stream().allMatch(EtcdTxn::readsOnly);
    }

    private static boolean readsOnly(RequestOp step) {
        return step.hasRequestRange() || (step.hasRequestTxn() && readsOnly(step.getRequestTxn()));
    }

    /** Whether a transaction can put a key. */
    public static boolean puts(TxnRequest txn) {
        return txn.getSuccessList().stream().anyMatch(EtcdTxn::puts)
                || txn.getFailureList().stream().anyMatch(EtcdTxn::puts);
    }

    private static boolean puts(RequestOp step) {
        return step.hasRequestPut() || (step.hasRequestTxn() && puts(step.getRequestTxn()));
    }
}
