package dev.ashlar.store.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import org.junit.jupiter.api.Test;

import dev.ashlar.raft.Command;
import dev.ashlar.raft.GroupStatus;
import dev.ashlar.raft.Member;

import static org.assertj.core.api.Assertions.assertThat;

class ReplicaBarrierTest {
    @Test
    void aBarrierThatTheEngineDoesNotEndFailsOnce() throws InterruptedException {
        StalledGroup group = new StalledGroup(null, new ArrayList<>());
        Replica replica = new Replica(0, new Member("store-0.a", 1), group, null, null);
        BlockingQueue<String> results = new LinkedBlockingQueue<>();

        replica.readBarrier(0, 1, () -> results.add("ready"), failure -> results.add(failure.name()));

        assertThat(results.poll(1, TimeUnit.MINUTES)).isEqualTo("NOT_LEADER");
        group.barriers().getFirst().run();
        assertThat(results).isEmpty();
    }

    private record StalledGroup(GroupStatus status, List<Runnable> barriers) implements PartialGroup {
        @Override
        public void readBarrier(int scope, Runnable ready, Consumer<Command.Failure> failed) {
            barriers.add(ready);
        }
    }
}
