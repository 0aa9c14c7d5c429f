package shop;

import java.time.Duration;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;

import io.quarkus.scheduler.Scheduled;
import org.eclipse.microprofile.config.inject.ConfigProperty;

import dev.ashlar.client.AshlarClient;
import dev.ashlar.client.Election;
import dev.ashlar.client.WriteOptions;

/** A job that runs on one pod. A pod that has lost the leadership cannot write, even if it has not noticed that yet. */
@Singleton
public class Report {
    private final AshlarClient ashlar = AshlarConfig.client();
    private final String pod = System.getenv().getOrDefault("HOSTNAME", "localhost");
    private final Election election = ashlar.election("{report}leader", pod, Duration.ofSeconds(6));

    @ConfigProperty(name = "shop.greeting")
    Provider<String> greeting; // A Provider reads the current value each time.

    @Scheduled(every = "1s", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    void write() {
        String text = greeting.get() + " from " + pod;
        election.leadership().ifPresent(term -> ashlar.put("{report}last", text, WriteOptions.NONE.holding(term)));
    }

    @PreDestroy
    void stop() {
        ashlar.close(); // Hands the leadership over at once.
    }
}
