package dev.ashlar.raft.transport;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

import io.vertx.core.buffer.Buffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.raft.SnapshotFiles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Both ends of a snapshot stream verify one file while they transfer another, and no check outlives its stream. */
class FileCheckTest {
    private static final List<String> NAMES = List.of("1.sst", "2.sst", "3.sst");
    private static final int FILE_BYTES = 1_000;

    @TempDir
    Path from;

    @TempDir
    Path into;

    private final IOException damage = new IOException("a bad block");
    private final Set<String> verified = ConcurrentHashMap.newKeySet();
    private final LongAdder sent = new LongAdder();
    private final LongAdder received = new LongAdder();
    private final Buffer stream = Buffer.buffer();

    @BeforeEach
    void writeFiles() throws IOException {
        for (String name : NAMES) {
            Files.write(from.resolve(name), new byte[FILE_BYTES]);
        }
    }

    @Test
    void theSenderVerifiesTheNextFileWhileItSends() throws IOException {
        send(file -> verified.add(name(file)), bytes -> {
            if (bytes.getByte(0) == SnapshotWire.CHUNK) {
                await(() -> verified.contains("2.sst"));
            }
        });

        assertThat(verified).containsExactlyInAnyOrderElementsOf(NAMES);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void noByteOfADamagedFileIsSent(int damaged) {
        assertThatThrownBy(() -> send(failsAt(NAMES.get(damaged)), stream::appendBuffer))
                .isSameAs(damage);

        assertThat(sent.sum()).isEqualTo((long) damaged * FILE_BYTES);
        assertThat(stream.toString(StandardCharsets.ISO_8859_1)).doesNotContain(NAMES.get(damaged));
    }

    /** The caller deletes the files next, and a check would take a missing file for damage. */
    @ParameterizedTest(name = "interrupted: {0}")
    @ValueSource(booleans = {false, true})
    void aBrokenStreamWaitsForTheSendersCheck(boolean isInterrupted) {
        Thread sender = Thread.currentThread();
        AtomicBoolean isBroken = new AtomicBoolean();
        SnapshotDirectory.Verifier slow = file -> {
            if (name(file).equals("2.sst")) {
                await(() -> isBroken.get() && sender.getState() == Thread.State.WAITING);
            }
            verified.add(name(file));
        };

        assertThatThrownBy(() -> send(slow, bytes -> {
                    if (bytes.getByte(0) == SnapshotWire.CHUNK) {
                        isBroken.set(true);
                        if (isInterrupted) {
                            sender.interrupt();
                        }
                        throw new IOException("closed");
                    }
                }))
                .hasMessage("closed");

        assertThat(Thread.interrupted()).isEqualTo(isInterrupted);
        assertThat(verified).containsExactlyInAnyOrder("1.sst", "2.sst");
    }

    @Test
    void theReceiverVerifiesAFileWhileTheNextArrives() throws IOException {
        send(_ -> {}, stream::appendBuffer);
        SnapshotDirectory directory = new SnapshotDirectory(into, file -> {
            await(() -> received.sum() >= 2 * FILE_BYTES);
            verified.add(name(file));
        });

        receive(stream, directory);

        assertThat(verified).containsExactlyInAnyOrderElementsOf(NAMES);
        assertThat(directory.held().names()).containsExactlyInAnyOrderElementsOf(NAMES);
    }

    @ParameterizedTest(name = "file {0} is damaged, and {1} bytes of the stream are missing")
    @CsvSource({"0, 0", "1, 0", "2, 0", "1, 500", "2, 1"})
    void theReceiverReportsADamagedFileAndKeepsOnlyVerifiedOnes(int damaged, int missingBytes) throws IOException {
        send(_ -> {}, stream::appendBuffer);
        SnapshotDirectory directory = new SnapshotDirectory(into, failsAt(NAMES.get(damaged)));

        assertThatThrownBy(() -> receive(stream.slice(0, stream.length() - missingBytes), directory))
                .isSameAs(damage);

        assertThat(directory.held().names()).containsExactlyInAnyOrderElementsOf(NAMES.subList(0, damaged));
        assertThat(into.toFile().list()).containsExactlyInAnyOrderElementsOf(NAMES.subList(0, damaged));
    }

    private SnapshotDirectory.Verifier failsAt(String name) {
        return file -> {
            if (name(file).equals(name)) {
                throw damage;
            }
        };
    }

    private void send(SnapshotDirectory.Verifier verifier, SnapshotWire.Output out) throws IOException {
        new SnapshotSender(out, sent).send(new Tables(from, verifier), Optional.of(new HeldFiles(0, Set.of())));
    }

    private void receive(Buffer bytes, SnapshotDirectory directory) throws IOException {
        SpaceLimit none = new SpaceLimit(() -> Long.MAX_VALUE, 0);
        new SnapshotReceiver(new ByteArrayInputStream(bytes.getBytes()), directory, received, none).receive();
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .until(condition);
    }

    private static String name(Path file) {
        return file.getFileName().toString();
    }

    private record Tables(Path directory, SnapshotDirectory.Verifier verifier) implements SnapshotFiles {
        @Override
        public long index() {
            return 7;
        }

        @Override
        public long origin() {
            return 1;
        }

        @Override
        public boolean isImmutable(String name) {
            return true;
        }

        @Override
        public void verify(String name) throws IOException {
            verifier.verify(directory.resolve(name));
        }

        @Override
        public List<String> names() {
            return NAMES;
        }

        @Override
        public void close() {}
    }
}
