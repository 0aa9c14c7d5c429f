package dev.ashlar.store.forward;

/**
 * What must be done within one fixed time, of one event loop. Everything has the same time to live, so the oldest is
 * always in front, and a look at the front every now and then replaces a timer per request. What is done leaves at
 * once, wherever it stands: one request that waits must not keep the answered ones behind it in memory. Not
 * thread-safe: one event loop.
 */
public final class Deadlines {
    /** Something that may take too long: a link of the chain from the oldest to the newest. */
    public abstract static class Entry {
        private long endNanos;
        /** Null unless it is in a chain. */
        private Entry older;

        private Entry newer;

        /** It took too long. Called at most once, and not after {@link #done}. */
        protected abstract void expired();

        /** Time until {@link #expired}. */
        final long leftNanos(long nowNanos) {
            return endNanos - nowNanos;
        }

        /** It is over, and let go of. On the event loop that it was added on. */
        protected final void done() {
            if (older != null) {
                older.newer = newer;
                newer.older = older;
                older = null;
                newer = null;
            }
        }
    }

    /** Closes the chain to a ring: the oldest is {@code ends.newer}, the newest {@code ends.older}. */
    private static final class Ends extends Entry {
        @Override
        protected void expired() {
            throw new IllegalStateException("the ends of the chain have no time");
        }
    }

    private final Entry ends = new Ends();
    private final long timeoutNanos;

    Deadlines(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
        ends.older = ends;
        ends.newer = ends;
    }

    /** Adds what is in no chain yet. */
    void add(Entry entry, long nowNanos) {
        entry.endNanos = nowNanos + timeoutNanos;
        entry.older = ends.older;
        entry.newer = ends;
        ends.older.newer = entry;
        ends.older = entry;
    }

    /** Expires what is due. To be called every few hundred milliseconds. */
    void look(long nowNanos) {
        while (ends.newer != ends && ends.newer.endNanos - nowNanos <= 0) {
            Entry entry = ends.newer;
            entry.done();
            entry.expired();
        }
    }

    int size() {
        int size = 0;
        for (Entry entry = ends.newer; entry != ends; entry = entry.newer) {
            size++;
        }
        return size;
    }
}
