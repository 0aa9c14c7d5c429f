package dev.ashlar.etcd.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.WatchCancelRequest;
import dev.ashlar.etcd.proto.WatchCreateRequest;
import dev.ashlar.etcd.proto.WatchProgressRequest;
import dev.ashlar.etcd.proto.WatchRequest;
import dev.ashlar.etcd.proto.WatchResponse;
import dev.ashlar.etcd.server.PortClient.Stream;
import dev.ashlar.mvcc.EtcdError;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

/** Progress and memory of watches over a socket, with a budget that is smaller than their events. */
@Tag("slow")
class WatchesTest {
    private static final long POOL_BYTES = 16 << 20;
    private static final int VALUE_BYTES = 100_000;
    /** One deletion of so many values is larger than the pool of responses. */
    private static final int KEYS = 200;

    private static final WatchRequest PROGRESS = WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build();

    private final Budget budget = new Budget(
            new Budget.Sizes(POOL_BYTES, POOL_BYTES, POOL_BYTES, 1_000), Duration.ofHours(1), noEviction -> {});
    private MemoryBackend backend;
    private PortClient client;

    @BeforeEach
    void open() throws IOException {
        backend = new MemoryBackend(budget);
        client = new PortClient(backend);
    }

    @AfterEach
    void everythingIsGivenBack() {
        client.close();
        for (Resource resource : Resource.values()) {
            PortClient.await("the release of " + resource, () -> budget.reserved(resource) == 0);
        }
    }

    private static WatchCreateRequest.Builder prefix() {
        return WatchCreateRequest.newBuilder().setKey(copyFromUtf8("k/")).setRangeEnd(copyFromUtf8("k0"));
    }

    private static WatchRequest create(WatchCreateRequest.Builder request) {
        return WatchRequest.newBuilder().setCreateRequest(request).build();
    }

    private Stream stream() {
        return client.grpc("/etcdserverpb.Watch/Watch");
    }

    private Stream watch(WatchCreateRequest.Builder... requests) throws Exception {
        Stream stream = stream();
        for (WatchCreateRequest.Builder request : requests) {
            WatchResponse created = next(stream.send(create(request)));
            assertThat(created.getCreated() && !created.getCanceled()).isTrue();
        }
        return stream;
    }

    private static WatchResponse next(Stream stream) throws Exception {
        return WatchResponse.parseFrom(stream.next());
    }

    /** The deletion is one revision of several pages. */
    @Test
    void thousandsOfResumedWatchesEachGetTheirOwnEventsInOrder() throws Exception {
        int watches = 2_000;
        Stream stream = stream();
        for (int i = 1; i <= watches; i++) {
            backend.put("k/" + i, "x".repeat(1_000));
        }
        backend.run(DeleteRangeRequest.newBuilder()
                .setKey(copyFromUtf8("k/"))
                .setRangeEnd(copyFromUtf8("k0"))
                .build());
        backend.pauseReads();
        for (int i = 1; i <= watches; i++) {
            stream.send(create(WatchCreateRequest.newBuilder()
                    .setKey(copyFromUtf8("k/" + i))
                    .setWatchId(i)
                    .setStartRevision(1)
                    .setPrevKv(true)));
        }
        for (int i = 1; i <= watches; i++) {
            assertThat(next(stream).getCreated()).isTrue();
        }

        backend.resumeReads();
        stream.send(PROGRESS);

        Map<Long, List<String>> received = new HashMap<>();
        for (WatchResponse response = next(stream); response.getWatchId() > 0; response = next(stream)) {
            List<String> own = received.computeIfAbsent(response.getWatchId(), id -> new ArrayList<>());
            response.getEventsList()
                    .forEach(event -> own.add(
                            event.getType() + " " + event.getKv().getKey().toStringUtf8()));
        }
        assertThat(received).hasSize(watches).allSatisfy((id, own) -> assertThat(own)
                .containsExactly("PUT k/" + id, "DELETE k/" + id));
    }

    // ---- Compaction

    /** Revisions 2 to 4 and their compaction, before any watch can read them. */
    private void writeAndCompact() {
        backend.pauseReads();
        backend.put("k/a", "2");
        backend.delete("k/a");
        backend.put("k/a", "4");
        backend.run(CompactionRequest.newBuilder().setRevision(4).build());
    }

    @Test
    void aWatchGetsTheEventsThatWereAppliedTogetherWithTheirCompaction() throws Exception {
        Stream stream = watch(prefix());

        writeAndCompact();
        backend.resumeReads();

        for (long revision = 2; revision <= 4; revision++) {
            assertThat(next(stream).getEventsList())
                    .extracting(event -> event.getKv().getModRevision())
                    .containsExactly(revision);
        }
    }

    @Test
    void aWatchIsCanceledWhenItsEventsOrPreviousValuesAreGone() throws Exception {
        Stream withPrevious = watch(prefix().setPrevKv(true));
        writeAndCompact();
        backend.resumeReads();

        assertThat(next(withPrevious).getCompactRevision()).isEqualTo(4);
        assertThat(next(watch(prefix().setStartRevision(2))).getCompactRevision())
                .isEqualTo(4);
    }

    @Test
    void aWatchSkipsNoEventThatTheCleanerHasDeleted() throws Exception {
        Stream stream = watch(prefix());

        writeAndCompact();
        backend.clean();
        backend.resumeReads();

        WatchResponse canceled = next(stream);
        assertThat(canceled.getCompactRevision()).isEqualTo(4);
        assertThat(canceled.getEventsList()).isEmpty();
    }

    // ---- Progress

    @Test
    void progressIsNeverBelowAnEventThatWasSent() throws Exception {
        Stream stream = watch(prefix());
        backend.showRevision(2);
        backend.pauseReads();
        backend.put("k/a", "2");
        backend.put("k/a", "3");
        backend.resumeReads();
        assertThat(next(stream).getHeader().getRevision()).isEqualTo(2);
        assertThat(next(stream).getHeader().getRevision()).isEqualTo(3);

        WatchResponse progress = next(stream.send(PROGRESS));

        assertThat(progress.getWatchId()).isEqualTo(-1);
        assertThat(progress.getHeader().getRevision()).isEqualTo(3);
    }

    @Test
    void everyResponseWithPastEventsHasTheRevisionOfTheStore() throws Exception {
        int puts = 2_500;
        for (int i = 0; i < puts; i++) {
            backend.put("k/a", "v");
        }

        Stream stream = watch(prefix().setStartRevision(1));

        int responses = 0;
        for (int events = 0; events < puts; responses++) {
            WatchResponse response = next(stream);
            assertThat(response.getHeader().getRevision()).isEqualTo(puts + 1);
            events += response.getEventsCount();
        }
        assertThat(responses).isGreaterThan(1);
    }

    @Test
    void aWatchFromAFutureRevisionGetsNoProgressBeforeItsStart() throws Exception {
        Stream stream = watch(prefix().setStartRevision(4).setProgressNotify(true));
        stream.send(PROGRESS, create(prefix().setProgressNotify(true).setWatchId(7)));
        assertThat(next(stream).getCreated()).isTrue();
        for (int interval = 0; interval < 3; interval++) {
            assertThat(next(stream).getWatchId())
                    .as("only the other watch is told")
                    .isEqualTo(7);
        }

        backend.put("other", "2");
        backend.put("other", "3");

        WatchResponse progress = next(stream);
        while (progress.getWatchId() == 7) {
            progress = next(stream);
        }
        assertThat(progress.getHeader().getRevision()).isEqualTo(3);
    }

    @Test
    void aReadThatFailsWhileTheReplicaMovesIsRepeated() throws Exception {
        Stream stream = watch(prefix());
        backend.failNextRead();

        backend.put("k/a", "2");

        assertThat(next(stream).getEventsCount()).isEqualTo(1);
    }

    @Test
    void aStoreThatKnowsNoRightsCreatesNoWatchWithoutALeader() throws Exception {
        backend.put("k/secret", "2");
        Stream stream = watch(WatchCreateRequest.newBuilder().setKey(copyFromUtf8("other")));
        backend.knowsRights(false);
        backend.hasLeader(false);
        long before = budget.reserved(Resource.SESSION_BYTES);
        stream.send(create(prefix().setStartRevision(1)));
        PortClient.await("the request to arrive", () -> budget.reserved(Resource.SESSION_BYTES) > before);
        int checks = backend.problemChecks();
        PortClient.await("another attempt", () -> backend.problemChecks() > checks);
        assertThat(backend.load().watches()).isEqualTo(1);

        backend.knowsRights(true);
        backend.hasLeader(true);

        assertThat(next(stream).getCreated()).isTrue();
        assertThat(next(stream).getEventsCount()).isEqualTo(1);
    }

    @Test
    void aStoreThatIsCutOffSendsItsWatchesToAnotherStore() throws Exception {
        Stream stream = watch(prefix());

        backend.cutOff();

        assertThat(stream.awaitEnd()).isEqualTo(CallTest.failed(EtcdError.BEHIND));
    }

    // ---- Requests

    @Test
    void thousandsOfWatchesAreCreatedAtOnce() throws Exception {
        int watches = 5_000;
        Stream stream =
                stream().send(Collections.nCopies(watches, create(prefix())).toArray(Message[]::new));

        for (int id = 0; id < watches; id++) {
            assertThat(next(stream).getWatchId()).isEqualTo(id);
        }
        backend.put("k/a", "x".repeat(5_000));
        for (int id = 0; id < watches; id++) {
            WatchResponse response = next(stream);
            assertThat(response.getWatchId()).isEqualTo(id);
            assertThat(response.getEventsCount()).isEqualTo(1);
        }
    }

    @Test
    void theKeysOfWatchesCountUntilTheirEnd() throws Exception {
        WatchRequest large = create(WatchCreateRequest.newBuilder().setKey(ByteString.copyFrom(new byte[1 << 20])));
        Stream stream = stream();
        int created = 0;
        WatchResponse response;
        while (!(response = next(stream.send(large))).getCanceled()) {
            assertThat(++created).isLessThan(16);
        }

        assertThat(created).isGreaterThan(4);
        assertThat(response.getCancelReason()).isEqualTo(EtcdError.TOO_MANY_REQUESTS.text());
        watch(prefix());
        next(stream.send(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(0))
                .build()));
        assertThat(next(stream.send(large)).getCanceled()).isFalse();
    }

    // ---- Events

    @Test
    void watchesOfOneRevisionShareItsEncodedEvents() throws Exception {
        List<Stream> streams = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            streams.add(watch(prefix()));
            streams.getLast().pause();
        }

        backend.put("k/a", "x".repeat(1_000_000));

        // With a copy for each stream the pool would be full of those that are not read.
        streams.getLast().resume();
        assertThat(next(streams.getLast()).getEventsCount()).isEqualTo(1);
        assertThat(budget.reserved(Resource.RESPONSE_BYTES)).isBetween(1_000_000L, 12_000_000L);
        streams.forEach(Stream::resume);
        for (Stream stream : streams.subList(0, streams.size() - 1)) {
            assertThat(next(stream).getEventsCount()).isEqualTo(1);
        }
    }

    @Test
    void eventsWaitForMemoryAndSmallOnesPass() throws Exception {
        Stream stream = watch(prefix());
        try (Reservation others = backend.load().take(Resource.RESPONSE_BYTES, POOL_BYTES / 2)) {
            backend.put("k/small", "x");
            assertThat(next(stream).getEventsCount()).isEqualTo(1);

            backend.put("k/large", "x".repeat(VALUE_BYTES));

            PortClient.await("the read to wait", () -> budget.waiting(Resource.RESPONSE_BYTES) == 1);
            assertThat(budget.reserved(Resource.RESPONSE_BYTES)).isEqualTo(others.amount());
            assertThat(stream.responses).isEmpty();
        }
        assertThat(next(stream).getEventsCount()).isEqualTo(1);
    }

    private static String key(int index) {
        return "k/" + (1_000 + index);
    }

    private static String value(int index) {
        return key(index) + "x".repeat(VALUE_BYTES);
    }

    private void putAll() {
        IntStream.range(0, KEYS).forEach(index -> backend.put(key(index), value(index)));
    }

    private void deleteAll() {
        backend.run(DeleteRangeRequest.newBuilder()
                .setKey(prefix().getKey())
                .setRangeEnd(prefix().getRangeEnd())
                .build());
    }

    private static void assertAllValues(List<Event> events) {
        assertThat(events.size()).isEqualTo(KEYS);
        assertThat(IntStream.range(0, KEYS))
                .allMatch(index -> events.get(index).getPrevKv().getValue().equals(copyFromUtf8(value(index))));
    }

    @Test
    void aRevisionThatIsLargerThanTheBudgetReachesEveryKindOfWatch() throws Exception {
        putAll();
        Stream stalled = watch(prefix().setPrevKv(true));
        stalled.pause();
        Stream fragments = watch(prefix().setPrevKv(true).setFragment(true));
        Stream several = watch(
                prefix(),
                WatchCreateRequest.newBuilder().setKey(copyFromUtf8(key(150))).setPrevKv(true),
                WatchCreateRequest.newBuilder().setKey(copyFromUtf8("other")));
        Stream json = client.json(
                "/v3/watch", "{\"create_request\":{\"key\":\"ay8=\",\"range_end\":\"azA=\",\"prev_kv\":true}}");
        json.next();

        deleteAll();
        backend.put("other", "after");

        List<Event> merged = new ArrayList<>();
        WatchResponse fragment;
        do {
            fragment = next(fragments);
            assertThat(fragment.getSerializedSize()).isLessThan(3 << 19);
            merged.addAll(fragment.getEventsList());
        } while (fragment.getFragment());
        assertAllValues(merged);
        assertThat(next(several).getEventsList()).hasSize(KEYS).noneMatch(Event::hasPrevKv);
        assertThat(next(several).getEventsList())
                .extracting(event -> event.getPrevKv().getKey().toStringUtf8())
                .containsExactly(key(150));
        assertThat(next(several).getWatchId()).isEqualTo(2);
        JsonArray events = new JsonObject(new String(json.next(), StandardCharsets.UTF_8))
                .getJsonObject("result")
                .getJsonArray("events");
        assertThat(events.size()).isEqualTo(KEYS);
        assertThat(IntStream.range(0, KEYS)).allMatch(index -> events.getJsonObject(index)
                .getJsonObject("prev_kv")
                .getString("value")
                .equals(Base64.getEncoder().encodeToString(value(index).getBytes(StandardCharsets.UTF_8))));
        PortClient.await("one page for the stalled client", () -> budget.reserved(Resource.RESPONSE_BYTES) < 2 << 20);

        stalled.send(PROGRESS).resume();

        assertAllValues(next(stalled).getEventsList());
        assertThat(next(stalled).getHeader().getRevision()).isEqualTo(backend.revision());
    }

    @Test
    void aCompactionDuringALargeRevisionEndsTheStreamAndDropsNoPreviousValue() throws Exception {
        putAll();
        Stream stream = watch(prefix().setPrevKv(true).setFragment(true));
        stream.pause();
        deleteAll();
        PortClient.await(
                "the first fragment to wait for the client",
                () -> budget.reserved(Resource.RESPONSE_BYTES) > 1_000_000
                        && budget.reserved(Resource.RESPONSE_BYTES) < 2 << 20);

        backend.run(
                CompactionRequest.newBuilder().setRevision(backend.revision()).build());
        stream.resume();

        assertThat(stream.awaitEnd().message()).isEqualTo(EtcdError.WATCH_INTERRUPTED.text());
        assertThat(stream.responses).isNotEmpty();
        for (byte[] response : stream.responses) {
            assertThat(WatchResponse.parseFrom(response).getEventsList().stream()
                            .allMatch(Event::hasPrevKv))
                    .isTrue();
        }
    }
}
