package dev.ashlar.acceptance.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.acceptance.etcd.HostClient;
import dev.ashlar.client.AshlarClient;
import dev.ashlar.client.Change;
import dev.ashlar.client.Election;
import dev.ashlar.client.Entry;
import dev.ashlar.client.HeldLock;
import dev.ashlar.client.PrefixCache;
import dev.ashlar.client.Registration;
import dev.ashlar.client.Txn;
import dev.ashlar.client.TxnResult;
import dev.ashlar.client.Watch;
import dev.ashlar.client.WriteOptions;
import dev.ashlar.client.Written;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.error.PreconditionFailedException;
import dev.ashlar.launch.LocalProcess;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** Every recipe of the Java client, with the same code in {@code /v1/kv} and in a keyspace. The tests with faults come last. */
@Tag("faults")
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RecipesTest {
    private static final String KEYSPACE = "team";
    private static final List<String> SCOPES = List.of(Contender.KV, KEYSPACE);

    /** The keyspace {@code default} has the keys of {@code /v1/kv}, so no test uses both at the same time. */
    private static final List<String> WITH_DEFAULT = List.of(Contender.KV, "default", KEYSPACE);

    /** So long that only a release can end a hold during a test. */
    private static final Duration HOUR = Duration.ofHours(1);

    private static final Duration SHORT = Duration.ofSeconds(3);

    private final List<AshlarClient> clients = new ArrayList<>();
    private final Map<String, LocalProcess> contenders = new HashMap<>();
    private LocalCluster cluster;
    private String endpoints;

    @BeforeAll
    void start() {
        cluster = LocalCluster.start("recipes", ClusterSize.ONE_COORDINATOR, Settings.ETCD);
        endpoints = cluster.stores().stream().map(store -> store.ports().url()).collect(Collectors.joining(","));
        createKeyspace();
    }

    @AfterEach
    void closeClients() {
        contenders.values().forEach(LocalProcess::kill);
        contenders.clear();
        clients.forEach(AshlarClient::close);
        clients.clear();
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @FieldSource("WITH_DEFAULT")
    void aLockFencesPutsDeletionsAndTransactions(String scope) {
        AshlarClient client = client(scope);
        HeldLock lock = client.lock("job", HOUR, Duration.ZERO).orElseThrow();
        WriteOptions held = WriteOptions.NONE.holding(lock);
        Txn otherwise = new Txn()
                .ifAbsent("job")
                .put("log", "then")
                .otherwise()
                .put("log", "else")
                .get("job");

        assertThat(client.lock("job", HOUR, Duration.ofMillis(200))).isEmpty();
        assertThat(client.lockHolder("job").orElseThrow().fencingToken()).isEqualTo(lock.fencingToken());
        Written first = client.put("job", "1", held.ifAbsent());
        assertThat(first.created()).isTrue();
        assertThat(client.get("job").orElseThrow().contentType()).startsWith("text/plain");
        PreconditionFailedException exists =
                catchThrowableOfType(PreconditionFailedException.class, () -> client.put("job", "2", held.ifAbsent()));
        assertThat(exists.code()).isEqualTo("exists");
        assertThat(exists.currentRevision()).hasValue(first.revision());
        assertThat(codeOf(() -> client.delete("job", held.ifRevision(first.revision() + 1))))
                .isEqualTo("revision_mismatch");
        assertThat(client.txn(new Txn().ifAbsent("job").otherwise().get("job"), held)
                        .steps())
                .hasSize(1);
        TxnResult failed = client.txn(otherwise, held.idempotencyKey("once-" + scope));
        assertThat(failed.succeeded()).isFalse();
        assertThat(failed.entry("job").map(Entry::text)).contains("1");
        assertThat(client.delete("job", held.ifRevision(first.revision()))).isPresent();
        assertThat(client.delete("job", held)).isEmpty();
        assertThat(client.txn(otherwise, held.idempotencyKey("once-" + scope))
                        .steps()
                        .getFirst())
                .isEqualTo(failed.steps().getFirst());
        assertThat(client.get("log").map(Entry::text)).contains("else");
        client.put("log", "kept", WriteOptions.NONE.holding(lock.fence()));
        client.put("timed", "1", held.ttl(HOUR));
        assertThat(client.timeToLive("timed")).isPresent();

        assertThat(lock.release()).isTrue();
        try (HeldLock next = client.lock("job", HOUR, Duration.ZERO).orElseThrow()) {
            assertThat(next.fencingToken()).isGreaterThan(lock.fencingToken());
            for (WriteOptions stale : List.of(held, WriteOptions.NONE.holding(lock.fence()))) {
                assertThat(codeOf(() -> client.put("log", "late", stale))).isEqualTo("fenced");
                assertThat(codeOf(() -> client.delete("log", stale))).isEqualTo("fenced");
                assertThat(codeOf(() -> client.txn(otherwise, stale))).isEqualTo("fenced");
            }
        }
        assertThat(client.get("log").map(Entry::text)).contains("kept");
    }

    @ParameterizedTest
    @FieldSource("WITH_DEFAULT")
    void anOldHandleLeavesTheNextHoldOfItsOwnerAlone(String scope) {
        AshlarClient client = client(scope);
        List<HeldLock> handles = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            handles.add(client.lock("named", "pod-1", HOUR, Duration.ZERO).orElseThrow());
        }
        assertThat(handles)
                .extracting(HeldLock::fencingToken)
                .containsOnly(handles.getFirst().fencingToken());
        assertThat(handles.get(0).release()).isTrue();
        HeldLock next = client.lock("named", "pod-1", HOUR, Duration.ZERO).orElseThrow();

        assertThat(handles.get(1).renew()).isFalse();
        assertThat(handles.get(2).release()).isFalse();

        assertThat(handles.get(1).lossCause().orElseThrow().code()).isEqualTo("lost");
        assertThat(client.lockHolder("named").orElseThrow().fencingToken()).isEqualTo(next.fencingToken());
    }

    @Test
    void theKeyspaceDefaultOfOneShardSharesTheLocksOfItsKeys() {
        AshlarClient client = client("default");

        try (HeldLock lock = client.lock("shared", HOUR, Duration.ZERO).orElseThrow()) {
            client.put("shared", "1", WriteOptions.NONE.holding(lock));
            assertThat(client(Contender.KV).lock("shared", HOUR, Duration.ZERO)).isEmpty();
        }
        try (Registration registration = client.register("shared", "2", HOUR)) {
            cluster.await("the registration", registration::isRegistered);
        }

        assertThat(client.lockHolder("shared")).isEmpty();
        assertThat(client.history("shared", 10))
                .extracting(item -> item.entry().map(Entry::text).orElse("deleted"))
                .containsExactly("deleted", "2", "1");
    }

    @Test
    void aLockInAKeyspaceIsLostWithItsKeyAndNeverTakesAnotherKey() {
        AshlarClient client = client(KEYSPACE);
        HeldLock lock = client.lock("broken", HOUR, Duration.ZERO).orElseThrow();

        client.put(lock.key().orElseThrow(), "no lock");

        assertThat(lock.renew()).isFalse();
        assertThat(codeOf(() -> client.lock("broken", HOUR, HOUR))).isEqualTo("conflict");
    }

    @Test
    void aHoldOfADeletedKeyspaceFencesNothingInItsSuccessor() {
        Http http = new Http(cluster.stores().getFirst().ports().url(), "");
        AshlarClient client = Contender.builder(
                        cluster.stores().getFirst().ports().url(), "twice")
                .toLeaders(false)
                .build();
        clients.add(client);
        http.send("PUT", "/v1/keyspaces/twice", "").is(200);
        HeldLock old = client.lock("job", "pod-1", HOUR, Duration.ZERO).orElseThrow();
        http.send("DELETE", "/v1/keyspaces/twice", "").is(204);
        http.send("PUT", "/v1/keyspaces/twice", "").is(200);

        HeldLock next = client.lock("job", "pod-1", HOUR, Duration.ZERO).orElseThrow();

        assertThat(next.fencingToken()).isEqualTo(old.fencingToken());
        assertThat(codeOf(() -> client.put("log", "late", WriteOptions.NONE.holding(old))))
                .isEqualTo("fenced");
        assertThat(old.renew()).isFalse();
    }

    @ParameterizedTest
    @FieldSource("WITH_DEFAULT")
    void aLockIsNoMemberOfARegistry(String scope) {
        AshlarClient client = client(scope);
        client.register("pods/a", "a:80", HOUR);
        PrefixCache following = client.cache("pods/");
        awaitKeys(following, "pods/a");

        try (var _ = client.lock("pods/leader", HOUR, Duration.ZERO).orElseThrow()) {
            client.register("pods/b", "b:80", HOUR);

            awaitKeys(following, "pods/a", "pods/b");
            awaitKeys(client.cache("pods/"), "pods/a", "pods/b");
        }
    }

    @Test
    void theCommandLineLocksInAKeyspace() {
        assertThat(ashlar(0, "lock cli --owner alice --ttl 1h")).startsWith("cli acquired, fencing token ");
        assertThat(ashlar(0, "lock cli --owner alice --ttl 1h")).startsWith("cli renewed, fencing token ");
        assertThat(ashlar(0, "lock cli --who")).startsWith("cli is held by alice");
        assertThat(ashlar(3, "lock cli --wait 1s -- true")).contains("held by 'alice'");
        ashlar(3, "lock cli --owner bob --release");
        ashlar(0, "lock cli --owner alice --release");
        assertThat(ashlar(0, "lock cli -- printenv ASHLAR_IF_REVISION")).matches("cli\\.lock=\\d+\\s*");
        assertThat(ashlar(0, "lock cli -- printenv ASHLAR_LOCK_LEASE")).matches("[0-9a-f]{16}\\s*");
        assertThat(ashlar(0, "lock cli -- printenv ASHLAR_IF_VALUE"))
                .startsWith("cli.lock={")
                .contains("\"id\"");
        ashlar(1, "lock cli --who");
    }

    @ParameterizedTest
    @FieldSource("WITH_DEFAULT")
    void anElectionOutlivesAnErrorOfItsListenerWhichMayCloseTheClient(String scope) {
        AshlarClient client = client(scope);
        AshlarClient observer = client(scope);
        AtomicInteger terms = new AtomicInteger();

        var unused = client.election("listener", "a", HOUR, new Election.Listener() {
            @Override
            public void elected(HeldLock term) {
                if (terms.incrementAndGet() == 1) {
                    throw new AssertionError("a fault of the application");
                }
                client.close();
            }

            @Override
            public void deposed(HeldLock term) {}
        });

        cluster.await("the second term", () -> terms.get() == 2);
        cluster.await("the release", () -> observer.lockHolder("listener").isEmpty());
    }

    @ParameterizedTest
    @FieldSource("WITH_DEFAULT")
    void aLeaderHandsOverWhenItShutsDownOrResigns(String scope) throws InterruptedException {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        AshlarClient leaving = client(scope);
        Election first = leaving.election("handover", "a", HOUR, recording("a", events));
        assertThat(events.take()).isEqualTo("a elected");
        Election second = client(scope).election("handover", "b", HOUR, recording("b", events));
        assertThat(second.leader()).contains("a");
        assertThat(second.isLeader()).isFalse();

        Thread.currentThread().interrupt();
        leaving.close();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(List.of(events.take(), events.take())).containsExactly("a deposed", "b elected");
        assertThat(first.isLeader()).isFalse();
        assertThat(second.leader()).contains("b");
        second.leadership().orElseThrow().release();
        assertThat(List.of(events.take(), events.take())).containsExactly("b deposed", "b elected");
    }

    @ParameterizedTest
    @FieldSource("WITH_DEFAULT")
    void aRegistrationReturnsAfterADeletionAndEndsWhenItIsClosed(String scope) {
        AshlarClient client = client(scope);
        Registration lasting = client.register("services/a", "a:80", HOUR);
        client.register("services/b", "b:80", SHORT);
        PrefixCache cache = client.cache("services/");
        awaitKeys(cache, "services/a", "services/b");

        long deleted = client.delete("services/b").orElse(0);
        lasting.close();

        assertThat(client.get("services/a")).isEmpty();
        awaitKeys(cache, "services/b");
        cluster.await(
                "the key to return", () -> Optional.ofNullable(cache.view().get("services/b"))
                        .filter(entry -> entry.revision() > deleted)
                        .isPresent());
    }

    @ParameterizedTest
    @FieldSource("WITH_DEFAULT")
    void anUpdateOverwritesTheKeyOfARegistration(String scope) throws InterruptedException {
        AshlarClient client = client(scope);
        try (Watch watch = client.watchKey("updated")) {
            Registration registration = client.register("updated", "starting", HOUR);
            assertThat(watch.poll(HOUR).flatMap(Change::entry).map(Entry::text)).contains("starting");

            registration.update("ready");

            assertThat(watch.poll(HOUR).flatMap(Change::entry).map(Entry::text)).contains("ready");
            assertThat(client.timeToLive("updated")).isPresent();
            registration.close();
            assertThat(client.get("updated")).isEmpty();
            assertThat(client.history("updated", 3))
                    .extracting(item -> item.entry().map(Entry::text).orElse("deleted"))
                    .containsExactly("deleted", "ready", "starting");
        }
    }

    @ParameterizedTest
    @FieldSource("WITH_DEFAULT")
    void aFullQuotaRefusesAnUpdateButNoRenewal(String scope) {
        AshlarClient client = client(scope);
        Duration ttl = Duration.ofSeconds(9);
        Registration registration = client.register("quota", "a:80", ttl);
        cluster.await("the registration", registration::isRegistered);

        try {
            setLimits("?quota_bytes=1");
            registration.update("b:80");

            cluster.await("the refusal", () -> registration
                    .failure()
                    .filter(failure -> failure.toString().contains("keyspace_full"))
                    .isPresent());
            Duration[] left = {ttl};
            cluster.await("a renewal", () -> {
                Duration before = left[0];
                left[0] = client.timeToLive("quota").orElseThrow();
                return left[0].compareTo(before) > 0;
            });
            assertThat(textOf(client, "quota")).isEqualTo("a:80");
        } finally {
            setLimits("?quota_bytes=0");
        }

        cluster.await("the recovery", () -> registration.failure().isEmpty());
        assertThat(textOf(client, "quota")).isEqualTo("b:80");
    }

    @Test
    void aCacheIsIncompleteForAsLongAsANameIsTooLongForItsList() {
        Base64.Encoder base64 = Base64.getEncoder();
        new HostClient(KEYSPACE)
                .call(
                        cluster.stores().getFirst(),
                        "kv/put",
                        "{\"key\":\"%s\",\"value\":\"%s\"}"
                                .formatted(
                                        base64.encodeToString(
                                                ("sizes/large" + "e".repeat(1_024)).getBytes(StandardCharsets.UTF_8)),
                                        base64.encodeToString(new byte[1])));
        AshlarClient writer = client(KEYSPACE);
        writer.put("sizes/small", "");
        AshlarClient impatient =
                Contender.builder(endpoints, KEYSPACE).timeout(SHORT).build();
        clients.add(impatient);

        PrefixCache cache = impatient.cache("sizes/");

        awaitKeys(cache, "sizes/small");
        assertThat(cache.isComplete()).isFalse();
        writer.deletePrefix("sizes/large");
        cluster.await(
                "a complete view", () -> cache.isComplete() && cache.failure().isEmpty());
    }

    private void setLimits(String query) {
        Http http = new Http(cluster.stores().getFirst().ports().url(), "");
        List.of("default", KEYSPACE).forEach(name -> http.send("PUT", "/v1/keyspaces/" + name + query, "")
                .is(200));
    }

    private static String textOf(AshlarClient client, String key) {
        return client.get(key).map(Entry::text).orElse("missing");
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void noFormerLeaderWritesThroughKillsFreezesAndPauses(@TempDir Path logs) throws Exception {
        List<Job> jobs = SCOPES.stream().map(Job::new).toList();
        List.of("a", "b", "c").forEach(name -> startContender(name, logs));
        jobs.forEach(job -> awaitKeys(job.members, "members/a", "members/b", "members/c"));
        jobs.forEach(job -> job.awaitTermAfter(0));

        ServerProcess killed = cluster.leaderOf("any");
        killed.kill();
        jobs.forEach(Job::awaitWrite);
        killed.start();
        cluster.awaitReady(killed);

        List<Term> paused = jobs.stream().map(Job::term).toList();
        ServerProcess frozen = cluster.leaderOf("any");
        frozen.freeze();
        signal("STOP", paused);
        paused.forEach(term -> term.job.awaitTermAfter(term.token));
        frozen.thaw();
        signal("CONT", paused);
        paused.forEach(this::awaitFenced);
        jobs.forEach(job -> awaitKeys(job.members, "members/a", "members/b", "members/c"));

        List<Term> crashed = jobs.stream().map(Job::term).toList();
        crashed.forEach(term -> contenders.get(term.leader).kill());
        crashed.forEach(term -> term.job.awaitTermAfter(term.token));
        String[] living = contenders.values().stream()
                .filter(LocalProcess::isAlive)
                .map(contender -> "members/" + contender.name())
                .toArray(String[]::new);
        jobs.forEach(job -> awaitKeys(job.members, living));

        contenders.values().forEach(LocalProcess::kill);
        for (Job job : jobs) {
            job.assertWritesAreInOrderAndViewsWhole();
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void theRecipesReturnInAnEmptyCluster() {
        record Recipes(Election election, Registration registration, PrefixCache cache) {}
        List<Recipes> all = new ArrayList<>();
        for (String scope : SCOPES) {
            client(scope).put("again/old", "");
            // The outage outlasts this timeout, which ends a plain watch.
            AshlarClient client =
                    Contender.builder(endpoints, scope).timeout(SHORT).build();
            clients.add(client);
            all.add(new Recipes(
                    client.election("again", "a", SHORT),
                    client.register("again/a", "", SHORT),
                    client.cache("again/")));
            awaitKeys(all.getLast().cache(), "again/a", "again/old");
            cluster.await("a leader", all.getLast().election()::isLeader);
        }

        cluster.processes().forEach(ServerProcess::kill);
        for (Recipes recipes : all) {
            cluster.await(
                    "the recipes to notice",
                    () -> !recipes.election().isLeader()
                            && !recipes.registration().isRegistered()
                            && recipes.cache().failure().isPresent());
            assertThat(recipes.cache().state()).isEqualTo(PrefixCache.State.STALE);
            assertThat(recipes.cache().view()).containsKey("again/old");
        }
        cluster.processes().forEach(cluster::loseDisk);
        cluster.processes().forEach(ServerProcess::start);
        cluster.processes().forEach(cluster::awaitReady);
        createKeyspace();

        for (Recipes recipes : all) {
            awaitKeys(recipes.cache(), "again/a");
            cluster.await("a leader", recipes.election()::isLeader);
        }
    }

    private record Term(Job job, long token, String leader) {}

    /** What the contenders write in one scope, as another client sees it. */
    private final class Job {
        private final String scope;
        private final AshlarClient client;
        private final PrefixCache members;
        private final List<SortedMap<String, Entry>> pairs = new CopyOnWriteArrayList<>();
        private final String beginning;

        Job(String scope) {
            this.scope = scope;
            this.client = client(scope);
            this.members = client.cache("members/");
            client.cache("{job}pair/", pairs::add);
            try (Watch watch = client.watchKey("{job}state")) {
                this.beginning = watch.cursor();
            }
        }

        private String state() {
            return Patience.call(() -> client.get("{job}state"))
                    .map(Entry::text)
                    .orElse("0 nobody");
        }

        Term term() {
            return termOf(state());
        }

        private Term termOf(String state) {
            String[] words = state.split(" ", -1);
            return new Term(this, Long.parseLong(words[0]), words[1]);
        }

        void awaitWrite() {
            String before = state();
            cluster.await("a write in " + scope, () -> !state().equals(before));
        }

        void awaitTermAfter(long token) {
            cluster.await("a leader after " + token + " in " + scope, () -> term().token() > token);
        }

        void assertWritesAreInOrderAndViewsWhole() throws InterruptedException {
            Patience.call(() -> client.delete("{job}state"));
            List<Long> tokens = new ArrayList<>();
            try (Watch watch = client.watchKey("{job}state", beginning)) {
                for (Change change = watch.poll(HOUR).orElseThrow();
                        !change.deletion();
                        change = watch.poll(HOUR).orElseThrow()) {
                    tokens.add(termOf(change.entry().orElseThrow().text()).token());
                }
            }
            assertThat(tokens).isSorted();
            assertThat(Set.copyOf(tokens)).hasSizeGreaterThanOrEqualTo(3);
            assertThat(pairs.stream().filter(view -> !view.isEmpty()))
                    .isNotEmpty()
                    .allSatisfy(view -> assertThat(view.get("{job}pair/a").text())
                            .isEqualTo(view.get("{job}pair/b").text()));
        }
    }

    private void startContender(String name, Path logs) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Contender.class.getName(),
                name,
                endpoints));
        command.addAll(SCOPES);
        LocalProcess contender = new LocalProcess(name, command, Map.of(), logs.resolve(name));
        contenders.put(name, contender);
        contender.start();
    }

    private void signal(String signal, List<Term> terms) throws IOException, InterruptedException {
        for (Term term : terms) {
            String command =
                    "kill -" + signal + " " + contenders.get(term.leader).pid();
            assertThat(new ProcessBuilder("sh", "-c", command).start().waitFor())
                    .isZero();
        }
    }

    private void awaitFenced(Term term) {
        String line = "fenced in " + term.job.scope + " with token " + term.token + ".";
        cluster.await(line, () -> {
            try {
                return Files.readString(contenders.get(term.leader).log()).contains(line);
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        });
    }

    private void awaitKeys(PrefixCache cache, String... keys) {
        cluster.await(
                "a cache with " + List.of(keys),
                () -> cache.state() == PrefixCache.State.CURRENT
                        && cache.view().keySet().equals(Set.of(keys)));
    }

    private static Election.Listener recording(String name, BlockingQueue<String> events) {
        return new Election.Listener() {
            @Override
            public void elected(HeldLock term) {
                events.add(name + " elected");
            }

            @Override
            public void deposed(HeldLock term) {
                events.add(name + " deposed");
            }
        };
    }

    private void createKeyspace() {
        cluster.await("the keyspace", () -> isServed(cluster.stores().getFirst(), "PUT", ""));
        cluster.stores()
                .forEach(store -> cluster.await("the keyspace at each store", () -> isServed(store, "GET", "/kv")));
    }

    private static boolean isServed(ServerProcess store, String method, String path) {
        return new Http(store.ports().url(), "")
                        .send(method, "/v1/keyspaces/" + KEYSPACE + path, "")
                        .status()
                == 200;
    }

    private AshlarClient client(String scope) {
        AshlarClient client = Contender.builder(endpoints, scope).build();
        clients.add(client);
        return client;
    }

    private String ashlar(int exit, String line) {
        AshlarCli.Ran ran = AshlarCli.run(endpoints, (Object[]) ("-k " + KEYSPACE + " " + line).split(" ", -1));
        assertThat(ran.exit()).as(ran.output()).isEqualTo(exit);
        return ran.output();
    }

    private static String codeOf(ThrowingCallable call) {
        AshlarException thrown = catchThrowableOfType(AshlarException.class, call);
        return thrown == null ? "no error" : thrown.code();
    }
}
