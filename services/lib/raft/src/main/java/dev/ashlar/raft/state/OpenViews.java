package dev.ashlar.raft.state;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import org.rocksdb.RocksDB;

/**
 * The open views of a database. Each view is released once: when it is closed, or earlier, before the database is
 * closed or replaced.
 *
 * <p>Any thread. A native call on a closed database would crash the process, so each method says which access to the
 * guard it needs.
 */
final class OpenViews {
    private final DatabaseGuard guard;
    private final Set<StateView> views = ConcurrentHashMap.newKeySet();

    OpenViews(DatabaseGuard guard) {
        this.guard = guard;
    }

    /** Opens a view of the present state. The caller must be inside the guard. */
    StateView open(RocksDB db) {
        StateView view = new StateView(db, db.getSnapshot(), this::close);
        views.add(view);
        return view;
    }

    /** Whether the view can still be read. The caller must be inside the guard; the result is valid until it leaves. */
    boolean isOpen(StateView view) {
        return views.contains(view);
    }

    /** Releases all views. Needs exclusive access to the guard. */
    void releaseAll() {
        views.forEach(StateView::release);
        views.clear();
    }

    private void close(StateView view) {
        long stamp = guard.enter();
        try {
            if (views.remove(view)) {
                view.release();
            }
        } finally {
            guard.exit(stamp);
        }
    }
}
