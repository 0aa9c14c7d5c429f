package dev.ashlar.store.etcd.local;

import java.util.concurrent.TimeUnit;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.junit.jupiter.api.Test;

import dev.ashlar.mvcc.EtcdError;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class LeaseLimitTest {
    private long nowNanos;
    private int stored;
    private int counts;
    private final LeaseLimit limit = new LeaseLimit(10, () -> nowNanos);

    private void grant(int keyspace) {
        limit.admit(keyspace, () -> {
            counts++;
            return Future.succeededFuture(keyspace == 1 ? stored : 0);
        });
        stored += keyspace == 1 ? 1 : 0;
    }

    @Test
    void aFullKeyspaceGetsNoLeaseUntilOneHasEnded() {
        stored = 7;
        for (int i = 0; i < 3; i++) {
            grant(1);
        }
        assertThatThrownBy(() -> grant(1)).hasMessage(EtcdError.TOO_MANY_LEASES.text());
        assertThat(counts).isOne();
        grant(2);

        stored--;
        nowNanos += TimeUnit.SECONDS.toNanos(1);

        grant(1);
        assertThatThrownBy(() -> grant(1)).hasMessage(EtcdError.TOO_MANY_LEASES.text());
    }

    @Test
    void grantsDoNotWaitForACountAndAreAddedToIt() {
        Promise<Integer> count = Promise.promise();
        limit.admit(1, count::future);
        limit.admit(1, count::future);

        count.complete(8);

        assertThatThrownBy(() -> grant(1)).hasMessage(EtcdError.TOO_MANY_LEASES.text());
    }

    @Test
    void onlyTheCountOfADeletedKeyspaceIsForgotten() {
        grant(1);
        grant(2);

        limit.forget(keyspace -> keyspace == 2);

        grant(1);
        assertThat(counts).isEqualTo(2);
        grant(2);
        assertThat(counts).isEqualTo(3);
    }
}
