package dev.ashlar.etcd.server;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.vertx.core.Context;

import dev.ashlar.common.admission.Load;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.watch.WatchStream;
import dev.ashlar.mvcc.EtcdError;

/** The open watch streams of one keyspace and event loop. */
final class Streams {
    private final Backend backend;
    /** The streams, each with what ends its part of the load. */
    private final Map<WatchStream, Runnable> open = new HashMap<>();

    Streams(Backend backend) {
        this.backend = backend;
    }

    /** Must be called now and then. */
    void check() {
        for (WatchStream stream : List.copyOf(open.keySet())) {
            stream.check();
            if (stream.isClosed()) {
                close(stream);
            }
        }
    }

    void notifyProgress() {
        List.copyOf(open.keySet()).forEach(WatchStream::notifyProgress);
    }

    int size() {
        return open.size();
    }

    /** Opens a stream. Throws an {@link dev.ashlar.mvcc.EtcdException} when there are too many. */
    WatchStream open(Caller caller, Context context, WatchStream.Out out) {
        Load load = backend.load(caller);
        Runnable end = load.stream();
        WatchStream stream = new WatchStream(backend, load, context, out);
        open.put(stream, end);
        return stream;
    }

    void close(WatchStream stream) {
        stream.close();
        Runnable end = open.remove(stream);
        if (end != null) {
            end.run();
        }
    }

    /** Sends all clients to another store. */
    void failAll() {
        for (WatchStream stream : List.copyOf(open.keySet())) {
            stream.fail(EtcdError.STOPPING);
            close(stream);
        }
    }
}
