package dev.ashlar.client;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** A program that was written for the first release of the client compiles with this one. */
class ReleasedProgramTest {
    /** Uses everything that the first release had; it never changes. */
    private static final String PROGRAM = """
            import dev.ashlar.client.*;
            import dev.ashlar.client.error.*;
            import dev.ashlar.common.error.ErrorCode;
            import java.nio.file.Path;
            import java.time.Duration;
            import java.util.List;
            import java.util.Optional;
            import java.util.OptionalLong;
            import java.util.stream.Stream;

            class Program {
                static AshlarClient client(javax.net.ssl.SSLContext trust) {
                    AshlarClientBuilder builder = AshlarClient.builder().endpoints("http://127.0.0.1:1").token("t");
                    return builder.authority(Path.of("ca.pem")).trust(trust).timeout(Duration.ofSeconds(1))
                            .toLeaders(false).patient(false).build();
                }

                static void keys(AshlarClient client, byte[] value) {
                    Optional<Entry> found = client.get("k");
                    client.get("k", Consistency.stale());
                    client.get("k", Consistency.stale(Duration.ofSeconds(1)));
                    client.get("k", Consistency.LINEARIZABLE);
                    if (found.orElseThrow() instanceof Entry(String key, byte[] bytes, long revision, String type)) {
                        Entry copy = new Entry(key, bytes, revision, type);
                        System.out.println(copy.text() + copy.value().length);
                    }
                    Written written = client.put("k", "text");
                    client.put("k", value);
                    client.put("k", value, WriteOptions.NONE.ifRevision(written.revision()).ttl(Duration.ofHours(1)));
                    client.put("k", value, WriteOptions.NONE.ifAbsent().contentType("a/b").idempotencyKey("i"));
                    System.out.println(written.key() + written.created() + written.shard());
                    OptionalLong deleted = client.delete("k");
                    client.delete("k", WriteOptions.NONE.holding(new Fence("l", 1)));
                    RangeDeleted range = client.deletePrefix("a/");
                    System.out.println(range.deleted() + " " + range.atomic() + deleted);
                    Stream<Entry> all = client.scan(Scan.prefix("a/").reversed().withoutValues().pages(10));
                    client.scan(Scan.range("a", "b")).forEach(entry -> System.out.println(entry.contentType()));
                    all.close();
                }

                static String txn(AshlarClient client, byte[] value) {
                    Txn txn = new Txn().ifRevision("a", 1).ifAbsent("b").ifExists("c").ifValue("d", value)
                            .ifValue("e", "x").put("a", value).put("b", "y").put("c", value, "a/b", Duration.ofHours(1))
                            .get("d").delete("e").otherwise().get("a");
                    TxnResult result = client.txn(txn);
                    client.txn(txn, WriteOptions.NONE);
                    List<TxnResult.Step> steps = result.steps();
                    return result.succeeded() + " " + result.revision() + result.entry("a") + switch (steps.get(0)) {
                        case TxnResult.Put(String key, long revision, boolean created) -> key + revision + created;
                        case TxnResult.Got(String key, Optional<Entry> entry) -> key + entry;
                        case TxnResult.Deleted(String key, OptionalLong revision) -> key + revision;
                    };
                }

                static void locks(AshlarClient client, byte[] value) {
                    client.lock("l", "me", Duration.ofSeconds(30), Duration.ZERO);
                    try (HeldLock lock = client.lock("l", Duration.ofSeconds(30), Duration.ZERO).orElseThrow()) {
                        client.put("k", value, WriteOptions.NONE.holding(lock));
                        Fence fence = lock.fence();
                        System.out.println(fence.lock() + fence.token() + lock.name() + lock.owner());
                        System.out.println(lock.fencingToken() + " " + lock.left() + lock.renew() + lock.release());
                    }
                    LockHolder holder = client.lockHolder("l").orElseThrow();
                    System.out.println(holder.owner() + holder.fencingToken() + holder.left());
                }

                static void watch(AshlarClient client) throws InterruptedException {
                    try (Watch watch = client.watch("a/"); Watch again = client.watch("a/", watch.cursor())) {
                        Change change = again.poll(Duration.ofSeconds(1)).orElseThrow();
                        System.out.println(change.key() + change.entry() + change.revision() + change.shard());
                        System.out.println(change.cursor() + change.deletion());
                    }
                }

                static void errors(Runnable call) {
                    try {
                        call.run();
                    } catch (PreconditionFailedException failed) {
                        System.out.println(failed.currentRevision());
                    } catch (UnknownOutcomeException unknown) {
                        System.out.println(unknown.idempotencyKey());
                    } catch (UnreachableException nobody) {
                        System.out.println(nobody.untrusted());
                    } catch (AshlarException other) {
                        Optional<ErrorCode> known = other.known();
                        System.out.println(other.code() + other.detail() + other.status() + known);
                    }
                }
            }
            """;

    @Test
    void aProgramOfTheFirstReleaseCompiles(@TempDir Path folder) throws Exception {
        Path source = Files.writeString(folder.resolve("Program.java"), PROGRAM);
        ByteArrayOutputStream said = new ByteArrayOutputStream();

        int exit = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        said,
                        said,
                        "-proc:none",
                        "-d",
                        folder.toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        source.toString());

        assertThat(exit).as(said.toString(StandardCharsets.UTF_8)).isZero();
    }
}
