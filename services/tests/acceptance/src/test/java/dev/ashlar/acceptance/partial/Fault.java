package dev.ashlar.acceptance.partial;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.TableFiles;

import static org.assertj.core.api.Assertions.assertThat;

/** The partial faults, and how each is injected. */
enum Fault {
    SLOW_DISK,
    HANGING_DISK,
    FULL_DISK,
    IO_ERROR,
    SLOW_LINK,
    ONE_WAY_LINK,
    CUT_FROM_PEER,
    DESCRIPTORS,
    DAMAGED_BLOCK,
    FAILING_DNS,
    DEAD_BEHIND_PROXY;

    private static final int VALUE_BYTES = 500_000;

    /** Time that the slow link needs for the burst of writes, in seconds. */
    private static final int BACKLOG_S = 10;

    /** Starts the fault, and returns what removes its cause. */
    Closeable inject(FaultyCluster cluster, Roles roles) throws IOException {
        ServerProcess victim = roles.victim();
        Network network = cluster.network();
        return switch (this) {
            case SLOW_DISK, HANGING_DISK -> {
                cluster.delaySyncs(victim, this == SLOW_DISK ? Duration.ofMillis(700) : Duration.ofDays(1));
                yield () -> cluster.delaySyncs(victim, Duration.ZERO);
            }
            case FULL_DISK -> {
                cluster.disk(victim).fill();
                yield cluster.disk(victim)::makeRoom;
            }
            case IO_ERROR -> {
                cluster.failOneSync(victim);
                yield () -> {};
            }
            case SLOW_LINK -> {
                network.slowDown(victim);
                if (victim.isStore() && victim == roles.leader()) {
                    congest(cluster, victim);
                } else if (victim.isStore()) {
                    write(roles.leader(), FaultyCluster.KEYSPACE, BACKLOG_S * Network.SLOW_BYTES_PER_S);
                }
                yield network::repair;
            }
            case ONE_WAY_LINK -> {
                network.cutInbound(victim);
                yield network::repair;
            }
            case CUT_FROM_PEER -> {
                network.cut(roles.leader(), roles.sick());
                yield network::repair;
            }
            case FAILING_DNS -> cluster.failDns();
            case DEAD_BEHIND_PROXY -> {
                crashBehindProxy(cluster, roles);
                yield () -> {};
            }
            case DESCRIPTORS -> leakConnections(victim);
            case DAMAGED_BLOCK -> {
                damage(victim);
                yield () -> {};
            }
        };
    }

    /** Kills the victim. A shard's leader first executes a write of each API, whose response its proxy replaces. */
    private static void crashBehindProxy(FaultyCluster cluster, Roles roles) {
        ServerProcess victim = roles.victim();
        cluster.network().respondInPlaceOf(victim, true);
        if (victim.isStore() && victim == roles.leader()) {
            String key = "{\"key\":\"b25jZQ==\"}";
            Http.Response put = FaultyCluster.etcd(roles.other()).send("POST", "/kv/put", key);
            Http.Response create =
                    FaultyCluster.api(roles.other()).send("PUT", "/v1/kv/created", "v", "If-None-Match", "*");

            assertThat(FaultyCluster.etcd(victim)
                            .post("/kv/range", key)
                            .at("/kvs/0/version")
                            .asInt())
                    .as("times that one put was applied")
                    .isOne();
            assertThat(put.body()).contains("request timed out");
            create.is(504);
        }
        victim.kill();
        cluster.network().respondInPlaceOf(victim, false);
    }

    /** Keeps a leader's link busy until the leader has handed over. */
    private static void congest(FaultyCluster cluster, ServerProcess leader) {
        String value = "v".repeat(150_000);
        Http api = FaultyCluster.api(leader);
        // A single writer would leave the link idle between its puts.
        List<Probe> writers = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            String path = FaultyCluster.KEYSPACE + "/kv/bulk-" + i;
            writers.add(new Probe("large puts", Duration.ZERO, () -> api.send("PUT", path, value)));
        }
        try {
            cluster.local().await("a new leader", () -> cluster.local().leaderOf("any") != leader);
        } finally {
            writers.forEach(Probe::stop);
        }
    }

    private static void write(ServerProcess store, String keyspace, int bytes) {
        byte[] random = new byte[VALUE_BYTES / 4 * 3];
        for (int i = 0; i < bytes / VALUE_BYTES; i++) {
            ThreadLocalRandom.current().nextBytes(random);
            Http.Response put = FaultyCluster.api(store)
                    .send("PUT", keyspace + "/kv/bulk-" + i, Base64.getEncoder().encodeToString(random));
            assertThat(put.status()).as("%s", put).isIn(200, 201);
        }
    }

    private static Closeable leakConnections(ServerProcess victim) throws IOException {
        int port = victim.isStore() ? victim.etcdPort() : victim.ports().http();
        byte[] request = "GET /version HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
        List<Socket> leaked = new ArrayList<>();
        for (int i = 0; i < FaultyCluster.DESCRIPTORS + 50; i++) {
            leaked.add(new Socket(InetAddress.getLoopbackAddress(), port));
            try {
                leaked.getLast().getOutputStream().write(request);
            } catch (IOException reset) {
                // The process defends its descriptors.
            }
        }
        return () -> {
            for (Socket socket : leaked) {
                socket.close();
            }
        };
    }

    /** Damages a table file, and makes the process read it: a store in a compaction, a coordinator at its start. */
    private static void damage(ServerProcess victim) throws IOException {
        if (victim.isStore()) {
            // With several values, the damaged byte is in a block that the clients have not brought into the cache.
            write(victim, "/v1", 5 * VALUE_BYTES);
            FaultyCluster.etcd(victim).post("/maintenance/defragment", "{}");
            TableFiles.flipByte(victim.dataDir());
            write(victim, "/v1", VALUE_BYTES);
            FaultyCluster.etcd(victim).send("POST", "/maintenance/defragment", "{}");
        } else {
            victim.terminateNow();
            TableFiles.flipByte(victim.dataDir());
            victim.start();
        }
    }
}
