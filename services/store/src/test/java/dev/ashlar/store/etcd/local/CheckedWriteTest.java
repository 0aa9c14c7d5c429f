package dev.ashlar.store.etcd.local;

import java.util.ArrayList;
import java.util.List;

import io.vertx.core.Future;
import org.junit.jupiter.api.Test;

import dev.ashlar.mvcc.EtcdError;

import static org.assertj.core.api.Assertions.assertThat;

class CheckedWriteTest {
    private final List<String> steps = new ArrayList<>();
    private int term = 3;
    private boolean isPermitted = true;
    private Runnable duringBarrier = () -> {};
    private Runnable duringCheck = () -> {};

    @Test
    void aPermittedWritePassesNoBarrier() {
        assertThat(write().succeeded()).isTrue();

        assertThat(steps).containsExactly("check", "submit in 3");
    }

    @Test
    void theWriteIsBoundToTheTermBeforeItsCheck() {
        duringCheck = () -> term = 5;

        assertThat(write().succeeded()).isTrue();

        assertThat(steps).containsExactly("check", "submit in 3");
    }

    @Test
    void aRefusalCountsOnlyAfterABarrier() {
        isPermitted = false;

        assertThat(write().cause()).hasMessage(EtcdError.PERMISSION_DENIED.text());

        assertThat(steps).containsExactly("check", "barrier", "check");
    }

    @Test
    void aRightThatTheBarrierShowsCounts() {
        isPermitted = false;
        duringBarrier = () -> isPermitted = true;

        assertThat(write().succeeded()).isTrue();

        assertThat(steps).containsExactly("check", "barrier", "check", "submit in 3");
    }

    @Test
    void aNewLeaderChecksOnlyAfterItHasCaughtUp() {
        term = 0;
        duringBarrier = () -> term = 4;

        assertThat(write().succeeded()).isTrue();

        assertThat(steps).containsExactly("barrier", "check", "submit in 4");
    }

    @Test
    void aReplicaThatPassesTheBarrierAsAFollowerSubmitsNothing() {
        term = 0;

        assertThat(write().cause()).hasMessage(EtcdError.NO_LEADER.text());

        assertThat(steps).containsExactly("barrier");
    }

    private Future<Boolean> write() {
        return CheckedWrite.submit(
                () -> term,
                () -> {
                    steps.add("barrier");
                    duringBarrier.run();
                    return Future.succeededFuture();
                },
                () -> {
                    steps.add("check");
                    duringCheck.run();
                    if (!isPermitted) {
                        throw EtcdError.PERMISSION_DENIED.exception();
                    }
                    return Future.succeededFuture();
                },
                checkedIn -> Future.succeededFuture(steps.add("submit in " + checkedIn)));
    }
}
