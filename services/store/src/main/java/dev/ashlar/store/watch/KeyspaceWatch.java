package dev.ashlar.store.watch;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;

import dev.ashlar.access.load.MemoryWait;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.feed.ChangePages.Detail;
import dev.ashlar.etcd.feed.Page;
import dev.ashlar.etcd.feed.WatchIndex;
import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.mvcc.Changes;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.mvcc.KeyRange;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.history.HistoryEvent;
import dev.ashlar.store.kv.row.ContentTypes;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.replica.Replicas;

/**
 * One watch of the HTTP API on a keyspace that is not the key table. It reads the same pages of changes as etcd's watches, within
 * the same limits.
 *
 * <ol>
 *   <li>Its position, and so its cursor, is a revision and the number of a change in it: the next change to send.
 *   <li>It reads the next page when the client has received the last one, so a slow client holds one page.
 *   <li>A revision that is larger than a page is read twice from the first wanted event on. The first pass finds the last wanted
 *       event, which is marked as complete. So no event has to be held back in memory.
 *   <li>Keys that {@code /v1/kv} cannot name are left out.
 * </ol>
 *
 * <p>While it is up to date, it sleeps in a {@link WatchIndex}. Belongs to the event loop of its connection.
 */
final class KeyspaceWatch implements WatchIndex.Reader {
    private static final int TICKS_PER_HEARTBEAT = 10;

    /** What a watch keeps beside its key. */
    private static final int WATCH_BYTES = 1 << 10;

    /** An event exists as a value, as text with that value in base64, and in the buffer of the connection. */
    private static final int EVENT_COPIES = 4;

    /** A byte that is higher than any in UTF-8. */
    private static final ByteString ABOVE_UTF8 = ByteString.copyFrom(new byte[] {(byte) 0xff});

    private final Backend backend;
    private final Reservation session;

    /** Memory for the text of one page, until the connection counts it. */
    private final Reservation text;

    private final Runnable check;
    private final String history;
    private final Filter filter;
    private final KeyRange wanted;
    private final Sink sink;
    private final Consumer<ApiException> refused;
    private final Context loop;
    private final Function<KeyspaceWatch, Runnable> ticker;
    private Runnable stopTicks = () -> {};
    private long ticks;

    /** Null until the watch begins, as is {@link #entry}. */
    private WatchIndex.Member index;

    private WatchIndex.Entry entry;

    /** While the watch sleeps, {@link #entry} has the revision. */
    private long revision;

    private int change;

    /** The last revision that needed a first pass, and its last wanted change as far as that pass has come. */
    private long largeRevision;

    private int lastWanted;

    /** The change at which the first pass continues; 0 when there is none in progress. */
    private int lookahead;

    /** Whether a page is being read, or the client has not received the last one. */
    private boolean isBusy;

    private boolean isOpen;
    private boolean isClosed;

    /**
     * @param check throws an {@link ApiException} when the keyspace does not permit the watch
     * @param history tells the cursors of this keyspace from all others
     * @param ticker has {@link #tick} called every second, and returns what ends that
     */
    KeyspaceWatch(
            Backend backend,
            Runnable check,
            String history,
            Filter filter,
            Sink sink,
            Consumer<ApiException> refused,
            Context loop,
            Function<KeyspaceWatch, Runnable> ticker) {
        this.ticker = ticker;
        this.backend = backend;
        this.session = backend.load().account().empty(Resource.SESSION_BYTES);
        this.text = backend.load().account().empty(Resource.RESPONSE_BYTES);
        this.check = check;
        this.history = history;
        this.filter = filter;
        ByteString key = ByteString.copyFromUtf8(filter.text());
        this.wanted = new KeyRange(key, filter.exact() ? ByteString.EMPTY : key.concat(ABOVE_UTF8));
        this.sink = sink;
        this.refused = refused;
        this.loop = loop;
    }

    /** Throws an {@link ApiException} when the cursor is not valid, or the keyspace has too many watches. */
    void start(Optional<String> cursor) {
        cursor.map(text -> WatchCursor.decode(text, history, 2)).ifPresent(position -> {
            revision = Math.max(1, position[0]);
            change = (int) Math.min(position[1], Integer.MAX_VALUE);
        });
        if (!session.tryGrow(WATCH_BYTES + 2L * wanted.key().size())) {
            throw MemoryWait.refusal();
        }
        try {
            backend.load().watch();
        } catch (EtcdException tooMany) {
            session.close();
            throw new ApiException(
                    ErrorCode.TOO_MANY_REQUESTS, "the keyspace has too many watches at this store", 5_000);
        }
        loop.runOnContext(now -> backend.readyToWatch().onComplete(this::begin, this::fail));
    }

    private void begin(long newest) {
        if (isClosed || !isPermitted()) {
            return;
        }
        if (revision > newest + 1) {
            compacted("the cursor is newer than the data of this keyspace");
            return;
        }
        revision = revision == 0 ? newest + 1 : revision;
        index = backend.changes().join(loop, Detail.CONTENT_TYPES, this);
        entry = index.add(wanted, newest, next -> revision = next);
        stopTicks = ticker.apply(this);
        if (revision > newest) {
            open();
        }
        proceed();
    }

    /** A watch that is behind opens with its first page, so that a compacted cursor gets an error status. */
    private void open() {
        if (!isOpen) {
            isOpen = true;
            sink.open(cursor());
        }
    }

    private void proceedLater() {
        loop.runOnContext(now -> proceed());
    }

    /** Ends the watch if it cannot go on, and tries again what has failed. Returns whether the watch goes on. */
    boolean check() {
        backend.problem().ifPresent(problem -> fail(problem.exception()));
        if (!isClosed && isPermitted()) {
            proceed();
        }
        return !isClosed;
    }

    /** Sends a heartbeat when one is due, and tries again what has failed. */
    void tick() {
        if (!isClosed && ++ticks % TICKS_PER_HEARTBEAT == 0 && isOpen) {
            heartbeat();
        }
        if (!entry.isAsleep()) {
            proceed();
        }
    }

    private void heartbeat() {
        StringBuilder out = new StringBuilder();
        filter.encoding().progress(out, cursor());
        if (!out.isEmpty()) {
            sink.write(Buffer.buffer(out.toString()), () -> {});
        }
    }

    @Override
    public void proceed() {
        if (isClosed) {
            return;
        }
        boolean sleeps = entry.isAsleep() || (isBetweenRevisions() && entry.sleep(revision));
        if (sleeps) {
            text.resize(0);
        } else if (!isBusy && revision <= backend.revision()) {
            isBusy = true;
            backend.changes()
                    .read(loop, revision, lookahead > 0 ? lookahead : change, Detail.CONTENT_TYPES, this::take);
        }
        index.follow(!entry.isAsleep());
    }

    private boolean isBetweenRevisions() {
        return isOpen && !isBusy && change == 0 && lookahead == 0;
    }

    @Override
    public void offer(long from, Detail detail, Page page) {
        if (!entry.isAsleep() && isBetweenRevisions() && revision == from) {
            take(page);
        }
        proceed();
    }

    private void take(AsyncResult<Page> read) {
        isBusy = false;
        if (read.succeeded()) {
            take(read.result());
            return;
        }
        text.resize(0);
        if (errorOf(read.cause()) != EtcdError.NO_LEADER && errorOf(read.cause()) != EtcdError.TOO_MANY_REQUESTS) {
            fail(read.cause());
        }
    }

    private void take(Page page) {
        if (!isClosed && isPermitted()) {
            Changes changes = page.changes();
            if (revision < changes.compacted()) {
                compacted("the keyspace no longer has the events after this cursor");
            } else if (changes.to() >= revision || changes.isPartial()) {
                open();
                send(page);
            }
        }
        text.resize(0);
    }

    private void send(Page page) {
        Changes changes = page.changes();
        List<Event> events = changes.events();
        BitSet selected = page.eventsIn(wanted);
        for (int i = selected.nextSetBit(0); i >= 0; i = selected.nextSetBit(i + 1)) {
            selected.set(i, hasName(events.get(i).getKv().getKey()));
        }
        if (lookahead > 0 || (changes.isPartial() && !selected.isEmpty() && largeRevision != changes.to() + 1)) {
            lookAhead(page, selected);
            return;
        }
        if (!selected.isEmpty() && page.batch(selected, false, true).isEmpty()) {
            proceedLater(); // Other watches have used up the memory of this page.
            return;
        }
        long bytes = selected.stream()
                .mapToLong(i -> events.get(i).getSerializedSize())
                .sum();
        if (bytes > Budget.UNRESERVED_BYTES && !hasRoomOrWaits(EVENT_COPIES * bytes)) {
            return;
        }
        StringBuilder out = new StringBuilder();
        for (int i = selected.nextSetBit(0); i >= 0; i = selected.nextSetBit(i + 1)) {
            long own = events.get(i).getKv().getModRevision();
            boolean endsRevision =
                    i + 1 < events.size() ? events.get(i + 1).getKv().getModRevision() != own : !changes.isPartial();
            change = endsRevision ? 0 : page.changeOf(i) + 1;
            revision = endsRevision ? own + 1 : own;
            int next = selected.nextSetBit(i + 1);
            boolean isComplete = changes.isPartial()
                    ? page.changeOf(i) == lastWanted
                    : next < 0 || events.get(next).getKv().getModRevision() != own;
            filter.encoding().event(out, Replicas.KEYSPACES, event(changes, i), isComplete, cursor());
        }
        revision = changes.to() + 1;
        change = changes.nextChange();
        if (out.isEmpty()) {
            proceedLater();
            return;
        }
        isBusy = true;
        sink.write(Buffer.buffer(out.toString()), () -> {
            isBusy = false;
            proceedLater();
        });
    }

    /** Takes a page of the first pass over a large revision. The last such page may have later revisions too. */
    private void lookAhead(Page page, BitSet selected) {
        Changes changes = page.changes();
        if (lookahead == 0) {
            largeRevision = changes.to() + 1;
            revision = largeRevision;
            change = page.changeOf(0);
        }
        selected.stream()
                .filter(i -> changes.events().get(i).getKv().getModRevision() == largeRevision)
                .max()
                .ifPresent(last -> lastWanted = page.changeOf(last));
        lookahead = changes.to() < largeRevision ? changes.nextChange() : 0;
        proceedLater();
    }

    /** Without room the page is dropped, and read again when there is room. */
    private boolean hasRoomOrWaits(long bytes) {
        if (bytes <= text.amount() || text.tryGrow(bytes - text.amount())) {
            return true;
        }
        isBusy = true;
        var unused = backend.load()
                .account()
                .reserve(Resource.RESPONSE_BYTES, bytes, Limits.MEMORY_WAIT_MS)
                .whenComplete((room, late) -> loop.runOnContext(now -> {
                    if (late == null) {
                        text.absorb(room);
                    }
                    isBusy = false;
                    proceed();
                }));
        return false;
    }

    private static boolean hasName(ByteString key) {
        return key.size() <= Limits.KEY_BYTES_MAX && key.isValidUtf8();
    }

    private static HistoryEvent event(Changes changes, int index) {
        Event event = changes.events().get(index);
        // A page from a leader of 0.7.0 has no content types.
        String type = changes.contentTypes().isEmpty()
                ? ""
                : ContentTypes.ofStored(changes.contentTypes().get(index));
        KeyValue kv = event.getKv();
        String key = kv.getKey().toStringUtf8();
        long revision = kv.getModRevision();
        return event.getType() == Event.EventType.DELETE
                ? new HistoryEvent(revision, HistoryEvent.Kind.DELETE, key, Optional.empty())
                : new HistoryEvent(
                        revision,
                        HistoryEvent.Kind.PUT,
                        key,
                        Optional.of(
                                new Item(key, kv.getValue().toByteArray(), type, revision, kv.getCreateRevision(), 0)));
    }

    private String cursor() {
        return WatchCursor.encode(history, new long[] {entry.isAsleep() ? entry.next() : revision, change});
    }

    private boolean isPermitted() {
        try {
            check.run();
            return true;
        } catch (ApiException why) {
            finish(() -> refused.accept(why));
            return false;
        }
    }

    private static EtcdError errorOf(Throwable cause) {
        return cause instanceof EtcdException known ? known.error() : EtcdError.UNREADABLE;
    }

    private void fail(Throwable cause) {
        finish(() -> {
            switch (errorOf(cause)) {
                case NO_KEYSPACE -> refused.accept(KeyspaceRef.deleted());
                // What the leader tells a store without a replica when logins are on.
                case NO_REPLICA -> refused.accept(KeyspaceRef.loginRequired());
                default -> sink.end("this store receives no changes of the keyspace; watch through another store");
            }
        });
    }

    private void compacted(String why) {
        finish(() -> sink.compacted(why + ". List the keys, and start a new watch"));
    }

    private void finish(Runnable last) {
        if (!isClosed) {
            close();
            last.run();
        }
    }

    void close() {
        if (!isClosed) {
            isClosed = true;
            backend.load().unwatch(1);
            session.close();
            text.close();
            stopTicks.run();
            if (index != null) {
                entry.remove();
                index.close();
            }
        }
    }
}
