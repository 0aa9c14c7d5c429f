package dev.ashlar.store.watch;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.vertx.core.Context;

/**
 * Periodic timers that many watches share. Watches that begin in the same part of the period share one timer, so the number
 * of timers has a limit, and the work stays spread over the period. Thread-safe; each timer belongs to one event loop.
 */
public final class SharedTimers<T> {
    private static final long SLOT_MS = 50;

    /** The methods that a record generates are slow in a native image, so they are written out. */
    private record Slot(Context loop, Object group, long number) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Slot that
                    && number == that.number
                    && loop.equals(that.loop)
                    && group.equals(that.group);
        }

        @Override
        public int hashCode() {
            return 31 * (31 * loop.hashCode() + group.hashCode()) + Long.hashCode(number);
        }
    }

    private record Timer<T>(long id, Set<T> members) {}

    private final long periodMs;
    private final Consumer<List<T>> tick;
    private final Map<Slot, Timer<T>> timers = new ConcurrentHashMap<>();

    /** @param tick gets the members of one timer, on their event loop */
    public SharedTimers(long periodMs, Consumer<List<T>> tick) {
        this.periodMs = periodMs;
        this.tick = tick;
    }

    /**
     * Adds a member, whose first tick comes within one period. Must be called on the event loop of {@code loop}, as must the
     * result, which removes the member.
     *
     * @param group only members of equal groups share a timer
     */
    public Runnable add(Context loop, Object group, T member) {
        long nowMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        Slot slot = new Slot(loop, group, Math.floorMod(nowMs, periodMs) / SLOT_MS);
        Timer<T> timer = timers.computeIfAbsent(slot, first -> {
            Set<T> members = new LinkedHashSet<>();
            return new Timer<>(loop.owner().setPeriodic(periodMs, id -> tick.accept(List.copyOf(members))), members);
        });
        timer.members().add(member);
        return () -> {
            if (timer.members().remove(member) && timer.members().isEmpty()) {
                timers.remove(slot);
                loop.owner().cancelTimer(timer.id());
            }
        };
    }
}
