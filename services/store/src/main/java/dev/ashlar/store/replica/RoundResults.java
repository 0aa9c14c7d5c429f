package dev.ashlar.store.replica;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import dev.ashlar.etcd.state.Applied;
import dev.ashlar.etcd.state.EtcdException;
import dev.ashlar.raft.Command;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.kv.KvCallback;
import dev.ashlar.store.kv.KvResult;

/** Results of the proposals of one round. */
public final class RoundResults implements KvCallback, KeyspaceSubmission.Callback {
    private static final long WAIT_MS = 500;

    private final CountDownLatch missing;
    private volatile boolean anyFailed;

    public RoundResults(int count) {
        missing = new CountDownLatch(count);
    }

    @Override
    public void applied(KvResult result) {
        missing.countDown();
    }

    @Override
    public void applied(Applied answer) {
        missing.countDown();
    }

    @Override
    public void refused(EtcdException error) {
        anyFailed = true;
        missing.countDown();
    }

    @Override
    public void failed(Command.Failure failure) {
        anyFailed = true;
        missing.countDown();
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
