package dev.ashlar.backup.archiver;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.backup.FakeS3;
import dev.ashlar.backup.archive.Archive;
import dev.ashlar.backup.archive.ArchiveTimeline;
import dev.ashlar.backup.archive.ChainIndex;
import dev.ashlar.backup.archive.Cut;
import dev.ashlar.backup.archive.EntryRun;
import dev.ashlar.backup.archive.ObjectName;
import dev.ashlar.backup.archive.RecoveryTarget;
import dev.ashlar.backup.archive.Retention;
import dev.ashlar.backup.s3.Bucket;
import dev.ashlar.backup.s3.S3Location;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The shipper and the maintenance, step by step, with cuts whose times the test chooses. */
class ShipperTest {
    private final FakeS3 s3 = new FakeS3();
    private final FakeSource source = new FakeSource();
    private final List<String> lines = new ArrayList<>();

    /** Later than the real clock, like every cut that is taken after a start. */
    private long nowMs = System.currentTimeMillis() + 3_600_000;

    private Duration interval = Duration.ofHours(1);
    private Archive archive;
    private long nanos;
    private long baseAfterBytes = Long.MAX_VALUE;

    /** One run of the archiver. */
    private final class Run {
        final CutQueue cuts = new CutQueue();
        final ArchiverState state = new ArchiverState();
        final Notes notes = new Notes(lines::add, "shipping");
        final Shipper shipper = new Shipper(source, cuts, archive, state, interval, notes, () -> nanos);
        final Maintenance maintenance = new Maintenance(
                source,
                archive,
                state,
                new ArchiverSettings(
                        Duration.ofSeconds(10),
                        Duration.ofDays(1),
                        baseAfterBytes,
                        Duration.ofDays(7),
                        new InetSocketAddress(0)),
                notes,
                () -> nanos);

        Run poll() {
            nowMs += 1_000;
            cuts.add(new CutQueue.Polled(
                    source.clusterId, new Cut(nowMs - 5, nowMs, List.of(source.mark(source.clusterId, 0)))));
            return this;
        }

        Run ship() throws Exception {
            shipper.finish();
            return this;
        }

        Run write(String... entries) throws Exception {
            Stream.of(entries).forEach(source::append);
            return poll().ship();
        }

        Run maintain() {
            IntStream.range(0, 3).forEach(_ -> maintenance.step());
            return this;
        }
    }

    @BeforeEach
    void open() throws IOException {
        archive = new Archive(Bucket.open(S3Location.parse(s3.settings().get("ASHLAR_S3_URL")), s3.settings()));
        source.append("in the base");
    }

    @AfterEach
    void close() {
        archive.close();
        s3.close();
    }

    private List<ChainIndex> chains() throws IOException {
        return archive.catalog().timelines().stream()
                .flatMap(timeline -> timeline.chains().stream())
                .toList();
    }

    /** The entries that a recovery of the last cut reads, by index. */
    private List<String> replayed() throws IOException {
        List<String> entries = new ArrayList<>(List.of("in the base"));
        for (ObjectName.Log name : archive.logsOf(RecoveryTarget.of(archive.catalog(), "latest", Optional.empty()))) {
            EntryRun run = archive.read(name).runs().getFirst();
            assertThat(run.after().index()).isLessThanOrEqualTo(entries.size());
            run.entries().stream()
                    .skip(entries.size() - run.after().index())
                    .forEach(entry -> entries.add(new String(entry.payload(), StandardCharsets.UTF_8)));
        }
        return entries;
    }

    @Test
    void aRestartContinuesTheNewestObjectAndNeedsNoBase() throws Exception {
        new Run().write().maintain().write("a", "b");
        nowMs += 10_000;

        Run next = new Run().write("c").maintain();

        assertThat(replayed()).containsExactly("in the base", "a", "b", "c");
        assertThat(s3.objects.keySet())
                .filteredOn(key -> key.contains("/bases/"))
                .hasSize(1);
        assertThat(next.state.status().gaps()).isEqualTo(1);
    }

    @Test
    void twoArchiversAtOnceLeaveOneChainWithoutAGap() throws Exception {
        Run old = new Run().write().maintain().write("a");

        Run next = new Run().write("b");
        old.write("c");
        next.write("d");
        old.write("e");
        next.write("f").write("g");

        assertThat(replayed()).containsExactly("in the base", "a", "b", "c", "d", "e", "f", "g");
        assertThat(archive.catalog().timelines()).singleElement().satisfies(timeline -> assertThat(timeline.periods())
                .hasSize(1));
    }

    @Test
    void cutsWaitWhileUploadsFailSoAnOutageLeavesNoGap() throws Exception {
        Run run = new Run().write().maintain();
        s3.faults.put("put", FakeS3.error(400, "InvalidRequest"));

        run.write("a");
        source.append("b");
        run.poll().poll().poll().write("c");

        assertThat(run.notes.failures()).isEqualTo(1);
        assertThat(replayed()).containsExactly("in the base", "a", "b", "c");
        assertThat(run.state.status().gaps()).isZero();
    }

    @Test
    void aBacklogGoesUpInObjectsOfLimitedSize() throws Exception {
        Run run = new Run().write().maintain();

        run.write(Stream.generate(() -> "x".repeat(1 << 20)).limit(20).toArray(String[]::new));

        assertThat(replayed()).hasSize(21);
        assertThat(s3.objects.values()).allMatch(object -> object.length < 9 << 20);
    }

    @Test
    void oneRequestServesManyCutsOfABacklog() throws Exception {
        Run run = new Run().write().maintain();
        source.pageEntries = 1_000;
        for (int i = 0; i < 400; i++) {
            source.append("e" + i);
            run.poll();
        }

        run.ship();

        assertThat(source.pages).isEqualTo(14);
        assertThat(replayed()).hasSize(401);
        assertThat(run.state.status().gaps()).isZero();
    }

    @Test
    void releasedEntriesBeginANewChainWithANewBase() throws Exception {
        Run run = new Run().write().maintain().write("a");
        source.released = 3;
        source.allReplicasRespond = false;
        run.write("lost", "b");
        assertThat(chains()).hasSize(1);

        source.allReplicasRespond = true;
        run.ship().write("c").maintain();

        assertThat(chains())
                .hasSize(2)
                .allMatch(chain ->
                        chain.chain().timeline() == 1 && chain.currentBase().isPresent());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void anotherHistoryBeginsANewTimeline(int otherEntries) throws Exception {
        Run run = new Run().write().write("a");
        source.log.removeLast();

        run.write(Stream.generate(() -> "other").limit(otherEntries).toArray(String[]::new))
                .write();

        assertThat(archive.catalog().timelines())
                .extracting(ArchiveTimeline::name)
                .containsExactly("aaaaaaaa-1", "aaaaaaaa-2");
    }

    @Test
    void aCutFromBeforeTheStartOfAnotherHistoryIsNotArchived() throws Exception {
        nowMs = System.currentTimeMillis() - 60_000;
        new Run().write().write("a");
        Set<String> before = Set.copyOf(s3.objects.keySet());
        source.log.removeLast();

        new Run().write();

        assertThat(s3.objects.keySet()).isEqualTo(before);
    }

    @Test
    void uploadsThatAreSlowerThanTheIntervalTakeAWholeBatch() throws Exception {
        interval = Duration.ZERO;
        Run run = new Run().write();
        IntStream.range(0, 60).forEach(_ -> run.poll());

        run.ship();

        assertThat(s3.objects).hasSize(3);
    }

    @Test
    void anotherClusterGetsItsOwnFolderAndTheCutsOfTheOldOneAreDropped() throws Exception {
        Run run = new Run().write();
        source.append("never fetched");
        run.poll();
        source.clusterId = "bbbbbbbb";

        run.write();

        assertThat(archive.catalog().timelines())
                .extracting(ArchiveTimeline::name)
                .containsExactly("aaaaaaaa-1", "bbbbbbbb-1");
    }

    @Test
    void marksNeverGoBack() throws Exception {
        Run run = new Run().write().maintain().write("a");
        long endMs = run.state.status().toMs();
        nowMs -= 60_000;

        run.write("b");

        assertThat(run.state.status().toMs()).isEqualTo(endMs);
        assertThat(lines).anyMatch(line -> line.contains("the clock is behind"));
    }

    @Test
    void aDamagedLastObjectBeginsANewChain() throws Exception {
        new Run().write().write("a");
        s3.objects.lastEntry().getValue()[20] ^= 1;

        new Run().write("b");

        assertThat(chains()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"list, 403, AccessDenied", "put, 403, AccessDenied", "put, 400, ExpiredToken"})
    void onlyALastingRefusalOfTheCredentialsEndsTheProcess(String operation, int status, String code) throws Exception {
        refuse(operation, status, code);
        Run run = new Run().write();

        nanos += TimeUnit.SECONDS.toNanos(11);

        assertThatThrownBy(run::write).isInstanceOf(Worker.FatalException.class).hasMessageContaining(code);
    }

    @Test
    void refusalsWithASuccessBetweenThemDoNotAddUp() throws Exception {
        Run run = new Run().write().maintain();

        for (String entry : List.of("a", "b")) {
            s3.faults.put("put", FakeS3.error(403, "AccessDenied"));
            run.write(entry).write();
            nanos += TimeUnit.MINUTES.toNanos(1);
        }

        assertThat(replayed()).containsExactly("in the base", "a", "b");
    }

    private void refuse(String operation, int status, String code) {
        s3.chaos = asked -> Optional.of(FakeS3.error(status, code)).filter(_ -> asked.equals(operation));
    }

    private long bases() {
        return s3.objects.keySet().stream()
                .filter(key -> key.contains("/bases/"))
                .count();
    }

    @Test
    void failingBasesAreReportedUntilOneSucceeds() throws Exception {
        Run run = new Run().write().maintain();
        nowMs += Duration.ofDays(1).toMillis();
        refuse("part", 400, "InvalidArgument");

        assertThat(run.write("a").maintain().state.status().warnings()).containsExactly("base_failing");

        s3.chaos = _ -> Optional.empty();
        assertThat(run.maintain().state.status().warnings()).isEmpty();
    }

    @Test
    void aLogThatCannotBeMeasuredIsReported() throws Exception {
        new Run().write().maintain();
        Run next = new Run().write("a");
        refuse("list", 403, "AccessDenied");

        assertThat(next.maintain().state.status().warnings()).containsExactly("base_failing");
    }

    @Test
    void aMissingPermissionToDeleteIsReported() throws Exception {
        Run run = new Run().write().maintain();
        source.released = 2;
        nowMs += Duration.ofDays(9).toMillis();
        run.write("lost", "a").write().maintain();
        refuse("delete", 403, "AccessDenied");

        nanos += TimeUnit.MINUTES.toNanos(1);
        assertThat(run.maintain().state.status().warnings()).containsExactly("expiry_failing");

        s3.chaos = _ -> Optional.empty();
        nanos += TimeUnit.MINUTES.toNanos(5);
        assertThat(run.maintain().state.status().warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/bases/", "/checkpoints/"})
    void aDeletedBaseIsReportedWithinAMinuteAndReplaced(String deleted) throws Exception {
        Run run = new Run().write();
        nanos += TimeUnit.MINUTES.toNanos(1);
        run.maintain();
        s3.objects.keySet().removeIf(key -> key.contains(deleted));

        nanos += TimeUnit.MINUTES.toNanos(1);
        run.maintenance.step();

        assertThat(run.state.status().toMs()).isZero();
        assertThat(run.state.status().warnings()).containsExactly("base_missing");
        assertThat(lines).anyMatch(line -> line.contains("is missing in"));
        assertThat(run.write().maintain().write("a").state.status().warnings()).isEmpty();
        assertThat(replayed()).containsExactly("in the base", "a");
    }

    @Test
    void theVolumeOfTheLogCausesABaseAlsoAcrossARestart() throws Exception {
        baseAfterBytes = 25_000;
        String entry = "x".repeat(10_000);
        new Run().write().maintain().write(entry).maintain();
        Run next = new Run().write(entry).maintain();
        assertThat(bases()).isEqualTo(1);

        next.write(entry).maintain().write(entry).maintain();

        assertThat(bases()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDamagedBaseFallsBackToTheOlderOne(boolean inManifest) throws Exception {
        baseAfterBytes = 1;
        new Run().write().maintain().write("a").maintain().write("b");
        RecoveryTarget target = RecoveryTarget.of(archive.catalog(), "latest", Optional.empty());
        Consumer<ObjectName.Base> damage =
                base -> s3.objects.get("team a/" + (inManifest ? base : base.checkpoint(0)).key())[0] ^= 1;
        List<ObjectName.Base> used = new ArrayList<>();
        RecoveryTarget.Attempt attempt = from -> {
            archive.read(from.base().checkpoint(0), archive.read(from.base()).getFirst(), InputStream::read);
            used.add(from.base());
        };

        damage.accept(target.base());
        target.recover(attempt, lines::add);

        assertThat(used).containsExactly(target.bases().get(1));
        assertThat(lines.getLast()).contains("is damaged", "starts again");
        damage.accept(used.getFirst());
        assertThatThrownBy(() -> target.recover(attempt, lines::add)).hasMessageContaining("is damaged");
    }

    @Test
    void expiredObjectsAreDeletedFromTheBucket() throws Exception {
        Run run = new Run().write().maintain();
        ObjectName.Log first = run.state.lastUpload().orElseThrow();
        source.released = 2;
        nowMs += Duration.ofDays(9).toMillis();
        run.write("lost", "a").write().maintain();

        long deleted = archive.delete(new Retention(archive.catalog()));

        assertThat(deleted).isEqualTo(3);
        assertThat(chains()).singleElement().matches(chain -> !chain.chain().equals(first.chain()));
    }
}
