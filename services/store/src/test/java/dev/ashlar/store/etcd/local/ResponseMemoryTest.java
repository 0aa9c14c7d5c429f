package dev.ashlar.store.etcd.local;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.mvcc.EtcdError;

import static dev.ashlar.common.memory.Resource.RESPONSE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class ResponseMemoryTest {
    private static final int MIB = 1 << 20;

    private final Vertx vertx = Vertx.vertx();
    private final Budget budget = new Budget(Budget.Sizes.ofHeap(256 * MIB));
    private final Account account = budget.account(1);

    @AfterEach
    void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    /** Returns the bytes that are reserved while the listener of the response runs. */
    private CompletableFuture<Long> onLoop(Supplier<Future<ByteString>> call) {
        CompletableFuture<Long> reserved = new CompletableFuture<>();
        vertx.runOnContext(now -> call.get()
                .onSuccess(response -> reserved.complete(budget.reserved(RESPONSE_BYTES)))
                .onFailure(reserved::completeExceptionally));
        return reserved;
    }

    @Test
    void aHundredLargeReadsAllCompleteAndNeverExceedThePool() throws Exception {
        List<CompletableFuture<Long>> reads = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            reads.add(onLoop(() -> ResponseMemory.ofRead(account, true, memory -> {
                ResponseMemory.fit(memory, 5 * MIB);
                return vertx.timer(1).map(ByteString.EMPTY);
            })));
        }

        for (CompletableFuture<Long> read : reads) {
            assertThat(read.get(1, TimeUnit.MINUTES)).isBetween(15L * MIB, 64L * MIB);
        }
        await().until(() -> budget.reserved(RESPONSE_BYTES) == 0);
    }

    @Test
    void callsInABatchNeverWaitForRoom() {
        Reservation others = account.tryReserve(RESPONSE_BYTES, 50 * MIB).orElseThrow();

        Future<ByteString> command =
                ResponseMemory.ofCommand(account, MIB, false, () -> Future.succeededFuture(ByteString.EMPTY));
        Future<ByteString> read = ResponseMemory.ofRead(account, false, memory -> {
            ResponseMemory.fit(memory, MIB);
            return Future.succeededFuture(ByteString.EMPTY);
        });

        assertThat(command.cause()).hasMessage(EtcdError.TOO_MANY_REQUESTS.text());
        assertThat(read.cause()).hasMessage(EtcdError.NO_LEADER.text());
        assertThat(budget.reserved(RESPONSE_BYTES)).isEqualTo(others.amount());
    }

    @Test
    void aCommandWithALargeResponseRunsOnlyWhenThereIsRoom() throws Exception {
        Reservation others = account.tryReserve(RESPONSE_BYTES, 50 * MIB).orElseThrow();
        AtomicBoolean hasRun = new AtomicBoolean();
        CompletableFuture<Long> large = onLoop(() -> ResponseMemory.ofCommand(account, 8 * MIB, true, () -> {
            hasRun.set(true);
            return Future.succeededFuture(ByteString.EMPTY);
        }));
        onLoop(() -> ResponseMemory.ofCommand(account, 100, true, () -> Future.succeededFuture(ByteString.EMPTY)))
                .get(1, TimeUnit.MINUTES);
        await().until(() -> budget.waiting(RESPONSE_BYTES) == 1);
        assertThat(hasRun).isFalse();

        others.close();

        assertThat(large.get(1, TimeUnit.MINUTES)).isEqualTo(24 * MIB);
    }
}
