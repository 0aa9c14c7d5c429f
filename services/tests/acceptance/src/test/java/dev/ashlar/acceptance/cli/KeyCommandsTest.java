package dev.ashlar.acceptance.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.SharedCluster;

import static org.assertj.core.api.Assertions.assertThat;

/** The options of the commands for keys, on {@code /v1/kv} with one shard and with several, and in keyspaces. */
class KeyCommandsTest {
    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.ONE_SHARD;

    @RegisterExtension
    static final SharedCluster SHARDED = SharedCluster.ONE_STORE;

    static Stream<Named<Shell>> everywhere() {
        return Stream.of(
                Named.of("one shard", Shell.of(SHARED.cluster())),
                Named.of("three shards", Shell.of(SHARDED.cluster())),
                Named.of(
                        "default beside three shards",
                        Shell.of(SHARDED.cluster()).with("ASHLAR_KEYSPACE", "default")),
                Named.of("a keyspace", inNewKeyspace()));
    }

    private static Shell inNewKeyspace() {
        return Shell.of(SHARED.cluster()).with("ASHLAR_KEYSPACE", SHARED.keyspace());
    }

    @ParameterizedTest
    @MethodSource("everywhere")
    void putGetAndDelete(Shell ashlar, @TempDir Path folder) throws IOException {
        String put =
                "put one/a @" + Files.writeString(folder.resolve("value"), "1") + " --if-absent --content-type a/b";
        assertThat(ashlar.ok(put + " --idempotency-key put")).isEqualTo(ashlar.ok(put + " --idempotency-key put"));
        assertThat(ashlar.ends(3, put)).contains("exists");
        assertThat(ashlar.ok("get one/a -o json")).contains("\"text\":\"1\"", "\"content_type\":\"a/b\"");
        assertThat(ashlar.ok("get one/a --ttl")).isEqualTo("none");

        String first = ashlar.ok("get one/a --revision");
        ashlar.reading("2").ok("put one/a - --if-revision " + first);
        ashlar.ends(3, "put one/a 3 --if-revision " + first);
        ashlar.ends(3, "del one/a --if-revision " + first);
        assertThat(ashlar.ok("get one/a --value-only")).isEqualTo("2");
        assertThat(ashlar.ok("get one/a --stale")).isEqualTo("2");
        assertThat(ashlar.ok("get one/a --max-staleness 1m")).isEqualTo("2");

        String del = "del one/a --idempotency-key del --if-revision " + ashlar.ok("get one/a --revision");
        assertThat(ashlar.ok(del)).isEqualTo(ashlar.ok(del));
        ashlar.ends(1, "get one/a");

        ashlar.ok("put one/b 1");
        ashlar.ok("put one/c 1");
        assertThat(ashlar.ok("del one/ --prefix")).isEqualTo("2 keys below one/ deleted");
        ashlar.ends(1, "del one/ --prefix");
    }

    @ParameterizedTest
    @MethodSource("everywhere")
    void list(Shell ashlar) {
        ashlar.reading("a=x\nd/b=needle\nd/c=x\ne=x").ok("import - --format env --prefix ls/");

        assertThat(ashlar.ok("ls ls/ --keys-only --reverse --limit 2")).isEqualTo("ls/e\nls/d/c");
        assertThat(ashlar.ok("ls --keys-only --from ls/d/c --to ls/e")).isEqualTo("ls/d/c");
        assertThat(ashlar.ok("ls ls/ --folders")).isEqualTo("ls/a\nls/d/\nls/e");
        assertThat(ashlar.ok("ls ls/ --contains d/ --count")).isEqualTo("2");
        assertThat(ashlar.ok("ls ls/ --value needle -o json")).hasLineCount(1).contains("\"key\":\"ls/d/b\"");
        assertThat(ashlar.ok("completion --names keys ls/d/")).isEqualTo("ls/d/b\nls/d/c");
    }

    /** A page of {@code --folders} has 200 keys. The first page ends within a folder, and the second between keys. */
    @ParameterizedTest
    @MethodSource("everywhere")
    void foldersAreListedAcrossPages(Shell ashlar) {
        String keys = IntStream.range(0, 210)
                .mapToObj(i -> "a/" + i + "=x\nb" + i + "=x\n")
                .collect(Collectors.joining());
        ashlar.reading(keys).ok("import - --format properties --prefix pages/");

        assertThat(ashlar.ok("ls pages/ --folders --count")).isEqualTo("211");
    }

    @ParameterizedTest
    @MethodSource("everywhere")
    void transactions(Shell ashlar) {
        String create = "txn --if-absent {t}a --put {t}a=1 --put {t}b=2 --idempotency-key txn";
        assertThat(ashlar.ok(create)).isEqualTo(ashlar.ok(create));

        ashlar.ends(1, "txn --if-value {t}a=2 --del {t}b");
        String revision = ashlar.ok("get {t}a --revision");
        assertThat(ashlar.ok("txn --if-value {t}a=1 --if-revision {t}a=" + revision + " --del {t}b --get {t}b"))
                .contains("delete  {t}b  deleted", "get  {t}b  does not exist");
        assertThat(ashlar.reading("{\"then\":[{\"op\":\"get\",\"key\":\"{t}a\"}]}")
                        .ok("txn -"))
                .endsWith("get  {t}a  1");
    }

    @ParameterizedTest
    @MethodSource("everywhere")
    void watch(Shell ashlar) {
        String cursor;
        try (Shell.Running watch = ashlar.start("watch {w}/ --count 1 -o json")) {
            watch.awaitOutput("watching {w}/");
            ashlar.ok("put {w}/a 1");
            cursor = Http.parse(watch.ends(0).out()).path("cursor").asText();
        }
        ashlar.ok("put {w}/ab 2");
        ashlar.ok("put {w}/a 3");

        assertThat(ashlar.ok("watch {w}/ --count 1 --from " + cursor)).matches("put  \\{w}/ab  revision \\d+  2");
        assertThat(ashlar.ok("watch {w}/ --count 1 --keys-only --from " + cursor))
                .matches("put  \\{w}/ab  revision \\d+");
        assertThat(ashlar.ends(1, "watch {w}/ --from " + cursor + " -- grep -q 2"))
                .contains("at the change of {w}/a;");
        try (Shell.Running watch = ashlar.start("watch {w}/a --key --count 1")) {
            watch.awaitOutput("watching {w}/a");
            ashlar.ok("put {w}/ab 4");
            ashlar.ok("del {w}/a");
            assertThat(watch.ends(0).out()).startsWith("delete  {w}/a  revision");
        }
    }

    @ParameterizedTest
    @MethodSource("everywhere")
    void historyAndTtl(Shell ashlar) {
        ashlar.ok("put past/a 1 --ttl 1h");
        assertThat(ashlar.ok("get past/a --ttl")).matches("3\\d{3}s");
        assertThat(ashlar.ok("ls past/ --ttl")).containsPattern(" 3\\d{3}s ");
        String first = ashlar.ok("get past/a --revision");
        ashlar.ok("put past/a 2");
        ashlar.ok("del past/a");

        assertThat(ashlar.ok("history past/a --limit 2 -o json")).hasLineCount(2);
        assertThat(ashlar.ok("history past/a --at " + first)).isEqualTo("1");
        assertThat(ashlar.ok("history past/a --previous")).isEqualTo("2");
        assertThat(ashlar.ok("history past/ --deleted")).endsWith("past/a");
    }

    @ParameterizedTest
    @MethodSource("everywhere")
    void locksAndFencing(Shell ashlar) {
        long token = Http.parse(ashlar.ok("lock {f}lock --owner me --ttl 1h -o json"))
                .path("fencing_token")
                .asLong();
        String write = "txn --put {f}a=1 --fence {f}lock=" + token;

        assertThat(ashlar.ok("lock {f}lock --who")).startsWith("{f}lock is held by me");
        assertThat(ashlar.ok("locks {f}")).containsPattern("\\{f}lock +me ");
        assertThat(ashlar.ends(3, "lock {f}lock --owner you --wait 100ms")).contains("held by 'me'");
        ashlar.ok(write);
        assertThat(ashlar.ok("lock {f}lock --owner me --ttl 1h")).isEqualTo("{f}lock renewed, fencing token " + token);
        Shell fenced = ashlar.with("ASHLAR_FENCING", "{f}lock=" + token)
                .with("ASHLAR_LOCK_KEYSPACE", ashlar.environment().getOrDefault("ASHLAR_KEYSPACE", ""))
                .reading("b=1");
        fenced.ok("put {f}a 2 --ttl 1h");
        fenced.ok("import - --format env --prefix {f}");

        ashlar.ok("lock {f}lock --owner me --release");
        assertThat(ashlar.ends(3, write)).contains("fenced");
        assertThat(fenced.ends(3, "put {f}a 3")).contains("fenced");
        assertThat(fenced.ends(3, "import - --format env --prefix {f}")).contains("fenced");
        ashlar.ends(1, "lock {f}lock --who");
    }

    @Test
    void leases() {
        Shell ashlar = inNewKeyspace();
        String lease = ashlar.ok("lease grant 1h");
        ashlar.ok("put a 1 --lease " + lease);

        assertThat(ashlar.ok("ls --ttl")).containsPattern(" 3\\d{3}s ");
        assertThat(ashlar.ok("lease renew " + lease)).isEqualTo(lease + " renewed");
        assertThat(ashlar.ok("lease get " + lease + " --keys")).endsWith("\na");

        ashlar.ok("lease revoke " + lease);
        ashlar.ends(1, "get a");
        ashlar.ends(1, "lease keep " + lease);
    }

    /** The editor inherits the standard input, which in this JVM belongs to the test runner. So this is a process. */
    @Test
    void edit() {
        Shell ashlar = Shell.of(SHARED.cluster());
        ashlar.ok("put edited old --content-type a/b");

        AshlarCli.runInShell(
                        ashlar.with("VISUAL", "echo new >").environment(), "ashlar edit edited --ttl 1h --timeout 2m")
                .ends(0);

        assertThat(ashlar.ok("get edited -o json")).contains("\"text\":\"new\"", "\"a/b\"", "expires_in_ms");
    }
}
