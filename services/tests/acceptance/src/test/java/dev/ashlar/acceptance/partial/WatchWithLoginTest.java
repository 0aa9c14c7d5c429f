package dev.ashlar.acceptance.partial;

import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import dev.ashlar.acceptance.cluster.Http;

import static org.assertj.core.api.Assertions.assertThat;

/** The leader passes on no changes of a keyspace with etcd's users, so a store that is behind must end its watches. */
@Tag("partial-faults")
class WatchWithLoginTest {
    private static final String ROOT = "{\"name\":\"root\",\"password\":\"secret\"}";
    private static final String WATCH = "{\"create_request\":{\"key\":\"YQ==\"}}";
    private static final String ENDED = "watch through another store";

    @Test
    @Timeout(300)
    void watchesEndOnAFollowerWhoseDiskHangs() throws IOException, InterruptedException {
        try (FaultyCluster cluster = new FaultyCluster("watch-with-login")) {
            cluster.awaitHealthy();
            cluster.local().awaitPreferredLeaders();
            Roles roles = Roles.of(new Cell(Fault.HANGING_DISK, Cell.Target.FOLLOWER, false), cluster);
            Http leader = FaultyCluster.etcd(roles.leader());
            Http sick = FaultyCluster.etcd(roles.sick());
            String[] login = {"Authorization", enableLogins(leader)};
            Probe writer =
                    new Probe("put", Duration.ofMillis(20), () -> leader.post("/kv/put", "{\"key\":\"YQ==\"}", login));
            try (Stream<String> open = sick.postLines("/watch", WATCH, login)) {
                Iterator<String> responses = open.iterator();
                assertThat(responses.next()).contains("\"created\":true");

                cluster.delaySyncs(roles.sick(), Duration.ofDays(1));

                assertThat(responses).toIterable().last().asString().contains(ENDED);
                assertThat(sick.send("POST", "/watch", WATCH, login).body()).contains(ENDED);
            } finally {
                writer.stop();
            }
        }
    }

    /** Returns the token of the user root. */
    private static String enableLogins(Http etcd) {
        etcd.post("/auth/user/add", ROOT);
        etcd.post("/auth/role/add", "{\"name\":\"root\"}");
        etcd.post("/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
        etcd.post("/auth/enable", "{}");
        return etcd.post("/auth/authenticate", ROOT).path("token").asText();
    }
}
