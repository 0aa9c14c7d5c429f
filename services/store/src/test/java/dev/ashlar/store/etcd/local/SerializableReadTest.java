package dev.ashlar.store.etcd.local;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.junit.jupiter.api.Test;

import dev.ashlar.mvcc.EtcdError;

import static org.assertj.core.api.Assertions.assertThat;

class SerializableReadTest {
    private final Promise<Void> readIndex = Promise.promise();

    private Future<Void> read(boolean leads, boolean hasRevision) {
        return SerializableRead.ready(leads, () -> hasRevision, readIndex::future);
    }

    @Test
    void aLeaderWithTheRevisionWaitsForNobody() {
        assertThat(read(true, true).succeeded()).isTrue();
    }

    /** Regression: it reported a future revision for one that its predecessor had acknowledged. */
    @Test
    void aNewLeaderThatLacksTheRevisionCatchesUpFirst() {
        Future<Void> read = read(true, false);
        assertThat(read.isComplete()).isFalse();

        readIndex.complete();

        assertThat(read.succeeded()).isTrue();
    }

    @Test
    void withoutAMajorityAFollowerServesOnlyWhatItHas() {
        Future<Void> present = read(false, true);
        Future<Void> missing = read(false, false);
        assertThat(present.isComplete()).isFalse();

        readIndex.fail(EtcdError.NO_LEADER.exception());

        assertThat(present.succeeded()).isTrue();
        assertThat(missing.cause()).isSameAs(readIndex.future().cause());
    }
}
