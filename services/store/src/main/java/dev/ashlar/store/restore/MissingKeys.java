package dev.ashlar.store.restore;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.vertx.core.Future;

import dev.ashlar.common.backup.KeyOutcome;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.call.Checks;
import dev.ashlar.etcd.proto.Compare;
import dev.ashlar.etcd.proto.KeyspaceReport;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.SavedRow;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.store.audit.Author;
import dev.ashlar.store.etcd.adapter.EtcdRoute;
import dev.ashlar.store.etcd.adapter.LeaderCalls;
import dev.ashlar.store.etcd.adapter.Problems;

/** Writes keys of a backup into a keyspace that is in use, each by an ordinary create-if-absent transaction. */
final class MissingKeys {
    /** Leaves room for the fields around a forwarded request. */
    private static final int ENVELOPE_BYTES = 1 << 10;

    private static final int TRANSACTION_BYTES_MAX = EtcdRoute.BYTES_MAX - ENVELOPE_BYTES;

    private final List<PutRequest> puts;

    /** @throws ApiException unless a client could have written all rows */
    MissingKeys(List<SavedRow> rows) {
        if (rows.stream().anyMatch(row -> row.getKey().getTtlMs() != 0)) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "with 'missing', a row cannot have a ttl. Nothing was changed; put the key with its ttl");
        }
        puts = rows.stream()
                .map(row -> row.getKey().getKv())
                .map(saved -> PutRequest.newBuilder()
                        .setKey(saved.getKey())
                        .setValue(saved.getValue())
                        .setLease(saved.getLease())
                        .build())
                .toList();
        if (puts.size() > KeyOutcome.KEYS_MAX
                || puts.stream()
                        .anyMatch(put -> put.getKey().isEmpty()
                                || put.getKey().size() + put.getValue().size() > Checks.REQUEST_BYTES_MAX)) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "with 'missing', the rows must be at most " + KeyOutcome.KEYS_MAX
                            + " keys that etcd's API accepts. Nothing was changed");
        }
    }

    /** Returns a line with the {@link KeyOutcome} of each key. After a failure, some keys may have been created. */
    Future<String> create(LeaderCalls leader, int keyspace, String login, Author author) {
        return lines(put -> create(leader, keyspace, login, author, put))
                .recover(failed -> failed instanceof EtcdException refused && refused.error() == EtcdError.NO_SPACE
                        ? leader.report()
                                .compose(report -> Future.failedFuture(
                                        overQuota(report, keyspace).orElse(failed)))
                        : Future.failedFuture(failed));
    }

    /** As {@link #create}, but only reads: {@link KeyOutcome#CREATED} stands for a missing key. */
    Future<String> check(LeaderCalls leader, int keyspace, String login) {
        return lines(put -> leader.exists(keyspace, put.getKey(), login)
                .map(exists -> exists ? KeyOutcome.EXISTS : KeyOutcome.CREATED));
    }

    /** etcd's API has one error for a full disk and a full keyspace. */
    private Optional<Throwable> overQuota(KeyspaceReport report, int keyspace) {
        long largest = puts.stream()
                        .mapToLong(put -> put.getSerializedSize() + put.getKey().size())
                        .max()
                        .orElse(0)
                + ENVELOPE_BYTES;
        return report.getKeyspacesList().stream()
                .filter(each -> each.getNumber() == keyspace
                        && each.getQuotaBytes() > 0
                        && each.getBytes() + largest > each.getQuotaBytes())
                .findFirst()
                .map(full -> new ApiException(
                        ErrorCode.KEYSPACE_FULL,
                        "the keyspace has reached its quota of " + full.getQuotaBytes()
                                + " bytes, and some keys may be restored. Raise the quota, or discard the history with"
                                + " `ashlar keyspace compact " + full.getName() + "`"));
    }

    private Future<String> lines(Function<PutRequest, Future<KeyOutcome>> call) {
        List<Future<KeyOutcome>> outcomes = puts.stream().map(call).toList();
        return Future.join(outcomes).map(_ -> outcomes.stream()
                .map(outcome -> outcome.result().name() + "\n")
                .collect(Collectors.joining()));
    }

    /** The response to a failure of the login or of a transaction. */
    static ApiException problem(Throwable failed) {
        if (failed instanceof ApiException known) {
            return known;
        }
        String why =
                switch (failed instanceof EtcdException refused ? refused.error() : EtcdError.UNREADABLE) {
                    case USER_EMPTY -> "this keyspace requires a login. Nothing was changed; add --user NAME";
                    case AUTH_FAILED -> "the name or the password of --user is wrong. Nothing was changed";
                    case AUTH_NOT_ENABLED -> "this keyspace has no logins. Nothing was changed; leave --user out";
                    case PERMISSION_DENIED, INVALID_TOKEN ->
                        "the user may not read and write all of these keys. Some may be restored; repeat as root";
                    default -> "";
                };
        return why.isEmpty() ? Problems.of(failed) : new ApiException(ErrorCode.FORBIDDEN, why);
    }

    private static Future<KeyOutcome> create(
            LeaderCalls leader, int keyspace, String login, Author author, PutRequest put) {
        TxnRequest ifAbsent = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(put.getKey())
                        .setTarget(Compare.CompareTarget.CREATE)
                        .setCreateRevision(0))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                .build();
        if (ifAbsent.getSerializedSize() > TRANSACTION_BYTES_MAX) {
            return Future.succeededFuture(KeyOutcome.TOO_LARGE);
        }
        return leader.transact(keyspace, ifAbsent, login, author)
                .map(wasAbsent -> wasAbsent ? KeyOutcome.CREATED : KeyOutcome.EXISTS)
                .recover(failed ->
                        failed instanceof EtcdException refused && refused.error() == EtcdError.LEASE_NOT_FOUND
                                ? Future.succeededFuture(KeyOutcome.LEASE_GONE)
                                : Future.failedFuture(failed));
    }
}
