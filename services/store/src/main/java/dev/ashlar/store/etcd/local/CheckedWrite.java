package dev.ashlar.store.etcd.local;

import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

import io.vertx.core.Future;

import dev.ashlar.mvcc.EtcdError;

/**
 * Submits a write whose rights the leader checks against its own state, without a round trip for that check.
 *
 * <p>The state may be that of a replaced leader, on which a revoked user still exists. So the command is bound to the
 * term of the check, and its commit shows that no newer leader existed. A refusal commits nothing, and so counts only
 * after a read barrier.
 */
final class CheckedWrite {
    private CheckedWrite() {}

    /**
     * @param servingTerm see {@link dev.ashlar.raft.ReplicatedGroup#servingTerm}
     * @param check fails, or throws, to refuse the write
     * @param submit submits the command for one term
     */
    static <T> Future<T> submit(
            IntSupplier servingTerm,
            Supplier<Future<Void>> barrier,
            Supplier<Future<Void>> check,
            IntFunction<Future<T>> submit) {
        return checkedTerm(servingTerm, check)
                .recover(_ -> barrier.get().compose(_ -> checkedTerm(servingTerm, check)))
                .compose(submit::apply);
    }

    private static Future<Integer> checkedTerm(IntSupplier servingTerm, Supplier<Future<Void>> check) {
        int term = servingTerm.getAsInt();
        return term == 0
                ? Future.failedFuture(EtcdError.NO_LEADER.exception())
                : Future.succeededFuture().compose(_ -> check.get()).map(term);
    }
}
