package shop;

import java.time.Duration;
import java.util.Set;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;

import io.quarkus.runtime.Startup;
import io.quarkus.scheduler.Scheduled;
import org.eclipse.microprofile.config.inject.ConfigProperty;

import dev.ashlar.client.AshlarClient;
import dev.ashlar.client.Election;
import dev.ashlar.client.HeldLock;
import dev.ashlar.client.WriteOptions;
import dev.ashlar.quarkus.NotLeader;

import static io.quarkus.scheduler.Scheduled.ConcurrentExecution.SKIP;

@Singleton
public class Report {
    @Inject AshlarClient ashlar;
    @Inject Election election;
    @ConfigProperty(name = "shop.greeting") Provider<String> greeting; // A Provider reads the current value.
    @ConfigProperty(name = "HOSTNAME", defaultValue = "localhost") String pod;
    volatile Set<String> members = Set.of();

    @Startup
    void join() {
        ashlar.register("members/" + pod, pod + ":7080", Duration.ofSeconds(6));
        ashlar.cache("members/", view -> members = view.keySet());
    }

    @Scheduled(every = "1s", skipExecutionIf = NotLeader.class, concurrentExecution = SKIP)
    void write() {
        HeldLock term = election.leadership().orElseThrow(); // The cluster refuses the writes of a lost term.
        ashlar.put("{report}last", greeting.get() + " from " + pod + " to " + members, WriteOptions.NONE.holding(term));
    }
}
