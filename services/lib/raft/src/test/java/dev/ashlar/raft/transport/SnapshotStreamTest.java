package dev.ashlar.raft.transport;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.raft.SnapshotFiles;
import dev.ashlar.raft.transport.TestPeers.Inbox;

import static dev.ashlar.raft.transport.TestPeers.A;
import static dev.ashlar.raft.transport.TestPeers.B;
import static dev.ashlar.raft.transport.TestPeers.C;
import static dev.ashlar.raft.transport.TestPeers.frame;
import static dev.ashlar.raft.transport.TestPeers.sendNow;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

@Tag("slow")
class SnapshotStreamTest {
    private static final String SLOW_PEERS = "slow-peers";
    private static final int GROUP = 3;
    private static final long INDEX = 123_456_789_012L;

    @TempDir
    Path dir;

    private final TestPeers peers = new TestPeers();
    private final Inbox inboxB = new Inbox();
    private final AtomicInteger closedSnapshots = new AtomicInteger();
    /** Suffix of the names of immutable files; matches none by default. */
    private String lasting = "none";

    private long origin = 1;
    private Path from;
    private Path into;
    private TcpTransport a;
    private TcpTransport b;

    @BeforeEach
    void start(TestInfo test) throws IOException {
        from = Files.createDirectory(dir.resolve("from"));
        into = Files.createDirectory(dir.resolve("into"));
        // A receiver reads nothing while it syncs a large file, which takes seconds on a slow disk.
        Timings timings = test.getTags().contains(SLOW_PEERS) ? Timings.DEFAULT : TestPeers.QUICK;
        a = peers.start(A, 1, TestPeers.CLUSTER, new Inbox(), timings);
        b = peers.start(B, 1, TestPeers.CLUSTER, inboxB, timings);
        inboxB.snapshots = _ -> snapshot();
    }

    @AfterEach
    void close() {
        peers.close();
    }

    @Test
    void filesOfAllSizesArriveUnchanged() throws Exception {
        write("CURRENT", 16);
        write("EMPTY", 0);
        write("000012.sst", (256 << 10) + 1);
        write("000013.sst", 256 << 10);
        write("000014.sst", SnapshotSender.CHUNK_BYTES + 1);
        write("000015.sst", SnapshotSender.CHUNK_BYTES);
        write("MANIFEST-000004", 3_000_000);

        assertThat(fetch(into).get(30, TimeUnit.SECONDS)).isEqualTo(INDEX);

        assertSame(7);
        await().until(() -> closedSnapshots.get() == 1);
        assertThat(b.stats().snapshotsServed()).isEqualTo(1);
    }

    @Test
    @Tag(SLOW_PEERS)
    void twoHundredMegabytesNeedLittleHeapAndFramesStillPass() throws Exception {
        for (int i = 0; i < 4; i++) {
            write("00000" + i + ".sst", 50_000_000);
        }
        peers.firewall.bypass();
        resetPeaks();
        long before = peakBytes();
        long start = System.nanoTime();
        CompletableFuture<Long> fetched = fetch(into);
        for (int i = 0; !fetched.isDone(); i++) {
            sendNow(a, B, frame(i, 64));
            int sent = i;
            await().until(() -> fetched.isDone() || inboxB.numbers().contains(sent));
        }
        assertThat(fetched.get()).isEqualTo(INDEX);
        double seconds = (System.nanoTime() - start) / 1e9;
        long grownBytes = peakBytes() - before;
        System.out.printf(
                "snapshot of 200 MB: %.0f MB/s with fsync, old generation grew by %.1f MB%n",
                200 / seconds, grownBytes / 1e6);
        assertThat(grownBytes).isLessThan(48L << 20);
        assertSame(4);
    }

    @Test
    void theCloseOfTheSenderNeverOvertakesTheLastBytes() throws Exception {
        // Larger than the receive window, so that the socket is paused when the sender closes it.
        write("000001.sst", 3_000_000);
        for (int round = 0; round < 40; round++) {
            Path next = Files.createDirectory(dir.resolve("round-" + round));
            assertThat(fetch(next).get(30, TimeUnit.SECONDS)).isEqualTo(INDEX);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 60, 100, 5_000, 262_300, 1_000_000, 2_999_000})
    void aStreamCutAnywhereFailsAndLeavesNothing(long cutAt) throws Exception {
        write("000001.sst", 1_500_000);
        write("000002.sst", 1_500_000);
        peers.firewall
                .link(A, B)
                .tap((forth, offset, bytes, length) -> forth ? length : Math.clamp(cutAt - offset, 0, length));
        assertFails("");
        peers.firewall.link(A, B).tap((forth, offset, bytes, length) -> length);
        assertThat(fetch(into).get(30, TimeUnit.SECONDS)).isEqualTo(INDEX);
    }

    @ParameterizedTest
    @ValueSource(longs = {45, 60, 70, 5_000, 262_300, 1_000_000, 2_999_000})
    void aFlippedByteAnywhereIsRefusedAndLeavesNothing(long flipAt) throws Exception {
        write("000001.sst", 1_500_000);
        write("000002.sst", 1_500_000);
        peers.firewall.link(A, B).tap((forth, offset, bytes, length) -> {
            if (!forth && flipAt >= offset && flipAt < offset + length) {
                bytes[(int) (flipAt - offset)] ^= 0x10;
            }
            return length;
        });
        assertFails("");
    }

    @Test
    void aPeerWithoutASnapshotReportsIt() {
        inboxB.snapshots = group -> {
            throw new IOException("no snapshot of group " + group);
        };
        assertFails("no snapshot of group 3");
        assertThat(b.stats().snapshotsRefused()).isEqualTo(1);
    }

    @Test
    void aStreamFromASilentPeerIsAborted() throws Exception {
        write("000001.sst", 10);
        CountDownLatch stuck = new CountDownLatch(1);
        inboxB.snapshots = _ -> {
            try {
                stuck.await();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            return snapshot();
        };
        try {
            assertFails("no data for");
        } finally {
            stuck.countDown();
        }
    }

    @Test
    @Tag(SLOW_PEERS)
    void aThirdStreamAtOnceIsRefusedWithAReasonAndServedLater() throws Exception {
        write("000001.sst", 10);
        CountDownLatch stuck = new CountDownLatch(1);
        CountDownLatch opened = new CountDownLatch(2);
        inboxB.snapshots = _ -> {
            opened.countDown();
            try {
                stuck.await();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            return snapshot();
        };
        var first = fetch(Files.createDirectory(dir.resolve("1")));
        var second = fetch(Files.createDirectory(dir.resolve("2")));
        try {
            assertThat(opened.await(20, TimeUnit.SECONDS)).isTrue();
            assertFails("busy");
        } finally {
            stuck.countDown();
        }
        CompletableFuture.allOf(first, second).get(20, TimeUnit.SECONDS);
        await().until(() -> closedSnapshots.get() == 2);
        await().untilAsserted(
                        () -> assertThat(fetch(into).get(20, TimeUnit.SECONDS)).isEqualTo(INDEX));
    }

    /**
     * Regression: a store received a snapshot until its disk was full, deleted it, and started again with the next
     * offer.
     */
    @Test
    void aSnapshotThatWouldFillTheDiskIsNotReceived() throws Exception {
        write("000001.sst", 10);
        TcpTransport c = peers.startOnAFullDisk(C);
        assertThatThrownBy(() ->
                        c.fetchSnapshot(B, GROUP, new SnapshotDirectory(into)).get(30, TimeUnit.SECONDS))
                .hasCauseInstanceOf(NoDiskSpaceException.class);
        assertThat(into).isEmptyDirectory();
    }

    @Test
    void aDirectoryThatIsNotEmptyIsNotChanged() throws Exception {
        write("000001.sst", 10);
        Path mine = Files.writeString(into.resolve("mine"), "precious");
        assertThatThrownBy(() -> fetch(into).get(20, TimeUnit.SECONDS)).hasMessageContaining("not empty");
        assertThat(mine).hasContent("precious");
    }

    @ParameterizedTest
    @ValueSource(strings = {"../evil", "/etc/evil", "..", ".", "", "a/b", "a\\b", ".hidden", "nul\0", "new\nline"})
    void namesThatLeadElsewhereAreRefusedByBothSides(String name) throws Exception {
        assertThatThrownBy(() -> SnapshotWire.file(SnapshotWire.FILE, name, 1)).isInstanceOf(ProtocolException.class);
        byte[] bytes = name.getBytes(StandardCharsets.US_ASCII);
        Buffer stream = SnapshotWire.record(
                SnapshotWire.FILE,
                ByteBuffer.allocate(8 + bytes.length).putLong(0).put(bytes).array());
        assertThatThrownBy(() -> new SnapshotReceiver(
                                new ByteArrayInputStream(stream.getBytes()),
                                new SnapshotDirectory(into),
                                new LongAdder(),
                                new SpaceLimit(() -> Long.MAX_VALUE, 0))
                        .receive())
                .hasMessageContaining("plain file name");
        assertThat(into).isEmptyDirectory();
        assertThat(dir.resolve("evil")).doesNotExist();
    }

    /**
     * Regression: a transfer that took longer than 32,768 entries started again with each snapshot, and never finished.
     */
    @Test
    void afterABrokenStreamOnlyMissingFilesAreSent() throws Exception {
        lasting = ".sst";
        write("000001.sst", 1_500_000);
        write("000002.sst", 1_500_000);
        write("MANIFEST", 100);
        peers.firewall
                .link(A, B)
                .tap((forth, offset, bytes, length) -> forth ? length : Math.clamp(2_000_000 - offset, 0, length));
        SnapshotDirectory directory = new SnapshotDirectory(into);
        assertThatThrownBy(() -> a.fetchSnapshot(B, GROUP, directory).get(30, TimeUnit.SECONDS))
                .hasCauseInstanceOf(IOException.class);
        assertThat(into).isDirectoryContaining("glob:**000001.sst").isDirectoryNotContaining("glob:**000002.sst");
        peers.firewall.link(A, B).tap((forth, offset, bytes, length) -> length);
        long before = a.stats().snapshotBytesReceived();
        assertThat(a.fetchSnapshot(B, GROUP, directory).get(30, TimeUnit.SECONDS))
                .isEqualTo(INDEX);
        assertThat(a.stats().snapshotBytesReceived() - before).isEqualTo(1_500_100);
        assertSame(3);
    }

    /**
     * Regression: a transfer that took longer than 32,768 entries started again with each snapshot, and never finished.
     */
    @Test
    void aNewerSnapshotOfTheSameStateSendsOnlyChangedFiles() throws Exception {
        lasting = ".sst";
        write("000001.sst", 1_000_000);
        write("000002.sst", 1_000_000);
        write("MANIFEST", 100);
        SnapshotDirectory directory = new SnapshotDirectory(into);
        a.fetchSnapshot(B, GROUP, directory).get(30, TimeUnit.SECONDS);
        Files.delete(from.resolve("000001.sst"));
        write("000003.sst", 2_000);
        write("MANIFEST", 200);
        long before = a.stats().snapshotBytesReceived();
        a.fetchSnapshot(B, GROUP, directory).get(30, TimeUnit.SECONDS);
        assertThat(a.stats().snapshotBytesReceived() - before).isEqualTo(2_200);
        assertSame(3);
        // In another state the same names are other files.
        origin++;
        write("000002.sst", 500);
        a.fetchSnapshot(B, GROUP, directory).get(30, TimeUnit.SECONDS);
        assertSame(3);
    }

    @Test
    void aPeerThatSkipsAMissingFileIsRefused() throws Exception {
        Buffer stream = SnapshotWire.origin(1)
                .appendBuffer(SnapshotWire.file(SnapshotWire.KEPT_FILE, "000001.sst", 10))
                .appendBuffer(SnapshotWire.done(INDEX, 1, 10));
        assertThatThrownBy(() -> new SnapshotReceiver(
                                new ByteArrayInputStream(stream.getBytes()),
                                new SnapshotDirectory(into),
                                new LongAdder(),
                                new SpaceLimit(() -> Long.MAX_VALUE, 0))
                        .receive())
                .hasMessageContaining("000001.sst is missing");
    }

    @Test
    void heldFilesAreListedInAsManyRecordsAsNeeded() throws Exception {
        Set<String> names = IntStream.range(0, 50_000)
                .mapToObj(number -> String.format("%06d.sst", number))
                .collect(Collectors.toSet());
        Buffer request = Buffer.buffer();
        new HeldFiles(7, names).appendTo(request);
        SnapshotWire.Reader reader = new SnapshotWire.Reader(new ByteArrayInputStream(
                request.appendBuffer(SnapshotWire.request(1)).getBytes()));
        Set<String> read = new HashSet<>();
        int records = 0;
        for (; reader.next() == SnapshotWire.HELD; records++) {
            assertThat(HeldFiles.read(reader, read)).isEqualTo(7);
        }
        assertThat(read).isEqualTo(names);
        assertThat(records).isGreaterThan(1);
    }

    private CompletableFuture<Long> fetch(Path directory) {
        return a.fetchSnapshot(B, GROUP, new SnapshotDirectory(directory));
    }

    private void assertFails(String message) {
        assertThatThrownBy(() -> fetch(into).get(30, TimeUnit.SECONDS))
                .hasCauseInstanceOf(IOException.class)
                .hasMessageContaining(message);
        assertThat(into).isEmptyDirectory();
    }

    private void assertSame(int files) throws IOException {
        try (Stream<Path> sent = Files.list(from);
                Stream<Path> received = Files.list(into)) {
            assertThat(received).hasSize(files);
            for (Path file : sent.toList()) {
                assertThat(Files.mismatch(file, into.resolve(file.getFileName())))
                        .as("%s", file)
                        .isEqualTo(-1);
            }
        }
    }

    private void write(String name, int bytes) throws IOException {
        byte[] block = new byte[1 << 20];
        new Random(name.hashCode()).nextBytes(block);
        try (OutputStream out = Files.newOutputStream(from.resolve(name))) {
            for (int left = bytes; left > 0; left -= block.length) {
                out.write(block, 0, Math.min(left, block.length));
            }
        }
    }

    private SnapshotFiles snapshot() {
        return new SnapshotFiles() {
            @Override
            public long index() {
                return INDEX;
            }

            @Override
            public long origin() {
                return origin;
            }

            @Override
            public boolean isImmutable(String name) {
                return name.endsWith(lasting);
            }

            @Override
            public Path directory() {
                return from;
            }

            @Override
            public List<String> names() throws IOException {
                try (Stream<Path> files = Files.list(from)) {
                    return files.map(file -> file.getFileName().toString())
                            .sorted()
                            .toList();
                }
            }

            @Override
            public void close() {
                closedSnapshots.incrementAndGet();
            }
        };
    }

    /** Only the old generation: excludes garbage that is freed at once. */
    private static long peakBytes() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool ->
                        pool.getType() == MemoryType.HEAP && pool.getName().contains("Old"))
                .mapToLong(pool -> pool.getPeakUsage().getUsed())
                .sum();
    }

    private static void resetPeaks() {
        System.gc();
        ManagementFactory.getMemoryPoolMXBeans().forEach(java.lang.management.MemoryPoolMXBean::resetPeakUsage);
    }
}
