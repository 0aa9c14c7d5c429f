package shop;

import java.util.concurrent.CountDownLatch;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.quarkus.scheduler.Scheduled;

import dev.ashlar.client.AshlarClient;
import dev.ashlar.client.Election;
import dev.ashlar.client.WriteOptions;
import dev.ashlar.quarkus.NotLeader;

/** A job that tests add to the example. It outlasts the CDI container, and then writes as the leader. */
@Singleton
public class LongJob {
    private final CountDownLatch destroyed = new CountDownLatch(1);

    @Inject AshlarClient ashlar;
    @Inject Election election;

    @Scheduled(every = "1s", skipExecutionIf = NotLeader.class, concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    void run() throws InterruptedException {
        System.out.println("the long job runs");
        destroyed.await();
        Thread.sleep(1_000); // The job's work.
        election.leadership().ifPresent(term -> ashlar.put("{report}long", term.owner(), WriteOptions.NONE.holding(term)));
    }

    @PreDestroy
    void destroy() {
        destroyed.countDown();
    }
}
