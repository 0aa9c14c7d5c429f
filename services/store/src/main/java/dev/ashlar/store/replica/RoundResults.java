package dev.ashlar.store.replica;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import dev.ashlar.mvcc.Applied;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.raft.Command;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvResult;

/** Results of the proposals of one round. */
public final class RoundResults implements KvCallback, KeyspaceSubmission.Callback {
    static final long WAIT_MS = 500;

    private final CountDownLatch missing;
    private final Runnable onSuccess;
    private volatile boolean anyFailed;

    public RoundResults(int count) {
        this(count, () -> {});
    }

    /** @param onSuccess runs when all proposals were applied */
    RoundResults(int count, Runnable onSuccess) {
        this.missing = new CountDownLatch(count);
        this.onSuccess = onSuccess;
    }

    private void count() {
        missing.countDown();
        if (isComplete() && !anyFailed) {
            onSuccess.run();
        }
    }

    boolean isComplete() {
        return missing.getCount() == 0;
    }

    @Override
    public void applied(KvResult result) {
        count();
    }

    @Override
    public void applied(Applied answer) {
        count();
    }

    @Override
    public void refused(EtcdException error) {
        anyFailed = true;
        count();
    }

    @Override
    public void failed(Command.Failure failure) {
        anyFailed = true;
        count();
    }

    /** Waits for all results, but not for long if the shard makes no progress. */
    boolean allApplied() {
        return allApplied(WAIT_MS);
    }

    /** Waits for all results, at most for this time. */
    public boolean allApplied(long waitMs) {
        try {
            return missing.await(waitMs, TimeUnit.MILLISECONDS) && !anyFailed;
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
