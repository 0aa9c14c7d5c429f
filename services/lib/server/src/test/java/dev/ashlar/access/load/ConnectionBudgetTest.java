package dev.ashlar.access.load;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class ConnectionBudgetTest {
    private static final int LIMIT = 960;
    private static final int RESERVE = 320;
    private static final int POOL = 20;
    private static final int API = 8080;
    private static final int PROBES = 9000;
    private static final InetAddress CLIENT = InetAddress.ofLiteral("127.0.0.2");
    private static final InetAddress PEER = InetAddress.ofLiteral("127.0.0.3");

    private final List<Socket> open = new ArrayList<>();
    private final List<Socket> evicted = new ArrayList<>();
    private int files = 100;
    private long nowNanos;
    private boolean hasMemory = true;
    private final ConnectionBudget budget =
            new ConnectionBudget(() -> Optional.of(new Descriptors(LIMIT, files + open.size())), () -> nowNanos);

    @ParameterizedTest
    @ValueSource(ints = {100, 500})
    void aLeakLeavesTheReserveAndTheOtherPorts(int filesOfTheProcess) {
        connect(API, CLIENT);
        files = filesOfTheProcess;
        nowNanos += ConnectionBudget.IDLE_NANOS;

        leak();

        assertThat(LIMIT - files - open.size()).isEqualTo(RESERVE - POOL);
        assertThat(connect(PROBES, CLIENT)).isTrue();
        assertThat(evicted).isEmpty();
    }

    @Test
    void aPeerGetsThroughOnThePortOfTheLeakAndStays() {
        leak();

        assertThat(connect(API, PEER)).isTrue();
        leak();

        assertThat(evicted).extracting(Socket::address).containsExactly(CLIENT);
    }

    @Test
    void newConnectionsReplaceOnlyIdleOnesOfTheOverflow() {
        leak();
        List<Socket> idle = List.copyOf(open.subList(open.size() - POOL, open.size() - 1));
        nowNanos += ConnectionBudget.IDLE_NANOS;
        open.getLast().readNanos.set(nowNanos);

        leak();

        assertThat(evicted).containsExactlyInAnyOrderElementsOf(idle);
    }

    @Test
    void connectionsThatAreSlowToCloseStillCount() {
        for (int i = 0; i < 50; i++) {
            leak();
            nowNanos += ConnectionBudget.IDLE_NANOS;
        }

        assertThat(LIMIT - files - open.size()).isEqualTo(RESERVE - 2 * POOL);
    }

    @Test
    void theAlarmEndsWithTheLeak() {
        leak();
        assertThat(budget.isAlarmed()).isTrue();

        open.forEach(budget::closed);
        open.clear();

        assertThat(budget.isAlarmed()).isFalse();
    }

    /** Regression: the status never showed the leak if the process had closed some files by its next heartbeat. */
    @Test
    void theAlarmStaysWhileTheLeakIsJustBelowTheLimit() {
        leak();

        files -= POOL + 1;
        nowNanos += ConnectionBudget.IDLE_NANOS;

        assertThat(budget.isAlarmed()).isTrue();
    }

    @Test
    void connectionsThatNeverReachedTheLimitRaiseNoAlarm() {
        while (LIMIT - files - open.size() > RESERVE + 1) {
            connect(API, CLIENT);
        }

        assertThat(budget.isAlarmed()).isFalse();
    }

    @Test
    void withoutMemoryClientsAreRefusedAndPeersAndProbesGetIn() {
        connect(API, CLIENT);
        hasMemory = false;

        leak();

        assertThat(open).hasSize(1 + POOL);
        assertThat(connect(API, PEER)).isTrue();
        assertThat(connect(PROBES, CLIENT)).isTrue();
        assertThat(budget.isAlarmed()).as("the alarm for descriptors").isFalse();
    }

    private void leak() {
        for (int i = 0; i < LIMIT; i++) {
            connect(API, CLIENT);
        }
    }

    private boolean connect(int port, InetAddress from) {
        Socket socket = new Socket(port, from, new AtomicLong(nowNanos), evicted::add);
        return budget.admit(socket, hasMemory) && open.add(socket);
    }

    private record Socket(int port, InetAddress address, AtomicLong readNanos, Consumer<Socket> whenEvicted)
            implements ConnectionBudget.Connection {
        @Override
        public long activeNanos() {
            return readNanos.get();
        }

        @Override
        public void evict() {
            whenEvicted.accept(this);
        }
    }
}
