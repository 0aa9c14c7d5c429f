package dev.ashlar.store.watch;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;

/**
 * Watches with one filter that have caught up with the feed. Each event is encoded once for all of them. Belongs to the
 * feed's thread.
 */
final class WatchGroup {
    private final Filter filter;
    private final Map<Context, List<Subscription>> members = new HashMap<>();
    private StringBuilder batch = new StringBuilder();
    private int size;
    private boolean hasOverflowed;

    WatchGroup(Filter filter) {
        this.filter = filter;
    }

    Filter filter() {
        return filter;
    }

    StringBuilder batch() {
        return batch;
    }

    /** Records that the batch lacks an event, so that the next delivery returns all members. */
    void overflow() {
        hasOverflowed = true;
    }

    int size() {
        return size;
    }

    void add(Subscription member) {
        members.computeIfAbsent(member.context, any -> new ArrayList<>()).add(member);
        size++;
    }

    /**
     * Sends the batch to all members. Members with too many unsent bytes, and those for which there is no buffer space,
     * are removed and returned. Closed members are removed.
     */
    List<Subscription> deliver(long unsentBytesMax, UnsentBytes allUnsent) {
        if (hasOverflowed) {
            List<Subscription> all = all();
            hasOverflowed = false;
            batch = new StringBuilder();
            members.clear();
            size = 0;
            return all;
        }
        if (batch.isEmpty()) {
            return List.of();
        }
        Buffer bytes = Buffer.buffer(batch.toString());
        batch = new StringBuilder();
        List<Subscription> behind = new ArrayList<>();
        members.forEach((context, list) -> {
            List<Subscription> takers = new ArrayList<>(list.size());
            for (Iterator<Subscription> each = list.iterator(); each.hasNext(); ) {
                Subscription member = each.next();
                if (member.closed()) {
                    each.remove();
                    size--;
                } else if ((member.unsentBytes() > 0 && member.unsentBytes() + bytes.length() > unsentBytesMax)
                        || !allUnsent.fits(member, bytes.length())) {
                    each.remove();
                    size--;
                    behind.add(member);
                } else {
                    member.count(bytes.length());
                    takers.add(member);
                }
            }
            // Each member gets a task of its own, so that the event loop serves its other connections in between.
            takers.forEach(member -> context.runOnContext(now -> member.write(bytes)));
        });
        return behind;
    }

    /** Removes closed members. */
    void sweep() {
        members.values().forEach(list -> list.removeIf(Subscription::closed));
        members.values().removeIf(List::isEmpty);
        size = members.values().stream().mapToInt(List::size).sum();
    }

    List<Subscription> all() {
        return members.values().stream().flatMap(List::stream).toList();
    }
}
