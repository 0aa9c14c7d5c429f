package dev.ashlar.store.watch;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.impl.ContextInternal;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.history.HistoryEvent;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/** What the {@link Feed} is for key tables, for the other keyspaces: it starts their watches and waiting reads. */
@Singleton
public class KeyspaceWatches {
    /** An encoding that only tells that there was an event. */
    private enum Signal implements Filter.Encoding {
        INSTANCE;

        @Override
        public void event(StringBuilder out, int shard, HistoryEvent event, boolean isComplete, String cursor) {
            out.append('!');
        }

        @Override
        public void progress(StringBuilder out, String cursor) {
            // A waiting read needs no heartbeat.
        }
    }

    /** Interval of the checks, and of the retries of a page that could not be read. */
    private static final long TICK_MS = 1_000;

    private final SharedTimers<KeyspaceWatch> timers = new SharedTimers<>(TICK_MS, KeyspaceWatches::tick);
    private final ClusterMap map;
    private final Replicas replicas;

    @Inject
    KeyspaceWatches(ClusterMap map, Replicas replicas) {
        this.map = map;
        this.replicas = replicas;
    }

    /**
     * Starts a watch, as {@link Feed#subscribe} does. Returns what closes it, on the same event loop.
     *
     * @param refused gets the last call in place of the sink when the keyspace no longer permits the watch
     */
    public Runnable subscribe(
            KeyspaceRef keyspace,
            Backend backend,
            Filter filter,
            Optional<String> cursor,
            Sink sink,
            Consumer<ApiException> refused,
            Context context) {
        String history = map.state().clusterId() + "/" + keyspace.number();
        List<Object> sameChecks = List.of(backend, keyspace.hasToken());
        KeyspaceWatch watch = new KeyspaceWatch(
                backend,
                () -> check(keyspace),
                history,
                filter,
                sink,
                refused,
                context,
                begun -> timers.add(context, sameChecks, begun));
        watch.start(cursor);
        return watch::close;
    }

    /** The watches of a timer have the same checks, so one that passes them stands for the rest. */
    private static void tick(List<KeyspaceWatch> watches) {
        boolean hasPassed = false;
        for (KeyspaceWatch watch : watches) {
            hasPassed = hasPassed || watch.check();
            watch.tick();
        }
    }

    /** A store without the keyspace gets its changes from the leader, which refuses them when logins are on. */
    private void check(KeyspaceRef keyspace) {
        Replica replica = replicas.of(Replicas.KEYSPACES);
        if (replica != null) {
            replica.kv().keyspaces().get(keyspace.number()).ifPresent(seen -> {
                keyspace.checkLogins(seen.auth());
                if (seen.isBeingRestored()) {
                    throw KeyspaceRef.refusal(EtcdError.RESTORING);
                }
            });
        }
    }

    /**
     * Waits for changes of a key, as {@link Feed#listen} does. Returns what ends the wait, on the same event loop.
     *
     * @param ended runs when no further change will be told, before {@code ready} if that has not run yet
     */
    public Runnable listen(
            KeyspaceRef keyspace,
            Backend backend,
            String key,
            Context context,
            Runnable ready,
            Runnable changed,
            Runnable ended) {
        Waiter waiter = new Waiter(ready, changed, ended);
        Filter filter = new Filter(key, true, Replicas.KEYSPACES, Signal.INSTANCE);
        // Readers with the same context share their pages, and each request has a duplicate of its own.
        Context loop = ((ContextInternal) context).unwrap();
        return subscribe(keyspace, backend, filter, Optional.empty(), waiter, why -> waiter.end(""), loop);
    }

    private static final class Waiter implements Sink {
        private final Runnable ready;
        private final Runnable changed;
        private final Runnable ended;
        private boolean isOpen;

        Waiter(Runnable ready, Runnable changed, Runnable ended) {
            this.ready = ready;
            this.changed = changed;
            this.ended = ended;
        }

        @Override
        public void open(String cursor) {
            isOpen = true;
            ready.run();
        }

        @Override
        public void write(Buffer bytes, Runnable written) {
            changed.run();
            written.run();
        }

        @Override
        public void compacted(String detail) {
            end(detail);
        }

        @Override
        public void tooSlow(String detail) {
            end(detail);
        }

        @Override
        public void end(String why) {
            ended.run();
            if (!isOpen) {
                ready.run();
            }
        }
    }
}
