package dev.ashlar.common.admission;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;

import dev.ashlar.common.Limits;
import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Resource;

/** The {@link ConcurrencyLimit} of each keyspace at one store. Thread-safe. */
public final class ConcurrencyLimits {
    private final Budget budget;
    private final long targetNanos;
    private final IntPredicate isDelayedByOthers;
    private final Map<Integer, ConcurrencyLimit> byKeyspace = new ConcurrentHashMap<>();

    /**
     * @param isDelayedByOthers tells by a keyspace's number whether its requests are slow because of another keyspace
     */
    public ConcurrencyLimits(Budget budget, long targetNanos, IntPredicate isDelayedByOthers) {
        this.budget = budget;
        this.targetNanos = targetNanos;
        this.isDelayedByOthers = isDelayedByOthers;
    }

    /** Limits that stay at the maximum of each account. */
    public static ConcurrencyLimits fixed(Budget budget) {
        return new ConcurrencyLimits(budget, Long.MAX_VALUE, _ -> false);
    }

    /** The limit of a keyspace, by its number; 0 is {@code default}. The keyspace must exist. */
    public ConcurrencyLimit of(int keyspace) {
        return byKeyspace.computeIfAbsent(
                keyspace, _ -> create(budget.account(keyspace), () -> isDelayedByOthers.test(keyspace)));
    }

    /** The limit of all clients that are not authorized for their keyspace. */
    public ConcurrencyLimit anonymous() {
        return byKeyspace.computeIfAbsent(-1, _ -> create(budget.anonymous(), () -> false));
    }

    /** Drops the limits of deleted keyspaces. */
    public void forget(IntPredicate isDeleted) {
        byKeyspace.keySet().removeIf(keyspace -> keyspace > 0 && isDeleted.test(keyspace));
    }

    private ConcurrencyLimit create(Account account, BooleanSupplier isDelayed) {
        return new ConcurrencyLimit(
                Limits.CONCURRENCY_MIN,
                Math.toIntExact(account.max(Resource.REQUESTS)),
                targetNanos,
                account,
                isDelayed);
    }
}
