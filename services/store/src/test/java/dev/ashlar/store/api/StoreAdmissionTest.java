package dev.ashlar.store.api;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.Limits;
import dev.ashlar.common.admission.ConcurrencyLimit;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.etcd.proto.KeyspaceReport;
import dev.ashlar.etcd.proto.KeyspaceState;

import static org.assertj.core.api.Assertions.assertThat;

class StoreAdmissionTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final int QUIET = 1;
    private static final int NOISY = 2;

    private final StoreAdmission withoutReplica =
            new StoreAdmission(new Budget(Budget.Sizes.ofHeap(368 << 20)), SECOND, Optional::empty);

    @Test
    void aStoreWithoutAReplicaLowersOnlyTheLimitOfTheKeyspaceThatTheLeaderBlames() {
        int max = withoutReplica.limits().of(QUIET).limit();

        withoutReplica.reported(KeyspaceReport.newBuilder()
                .addKeyspaces(KeyspaceState.newBuilder().setNumber(QUIET).setApplyNanos(SECOND / 10))
                .addKeyspaces(KeyspaceState.newBuilder().setNumber(NOISY).setApplyNanos(30 * SECOND))
                .build());

        assertThat(limitAfterSlowRequests(QUIET)).isEqualTo(max);
        assertThat(limitAfterSlowRequests(NOISY)).isEqualTo(Limits.CONCURRENCY_MIN);
    }

    private int limitAfterSlowRequests(int keyspace) {
        ConcurrencyLimit limit = withoutReplica.limits().of(keyspace);
        for (int second = 0; second < 2_000; second++) {
            assertThat(limit.tryBegin(false)).isTrue();
            limit.ended(2 * SECOND, second * SECOND);
        }
        return limit.limit();
    }
}
