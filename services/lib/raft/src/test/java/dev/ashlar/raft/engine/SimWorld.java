package dev.ashlar.raft.engine;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;

/**
 * Virtual time, and a network with a firewall. Everything happens as an event at a point in time, and equal seeds
 * produce equal histories.
 */
final class SimWorld {
    final Random random;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Map<Link, Rule> rules = new HashMap<>();
    private long nowNanos = 1_000_000_000L;
    private long sequence;

    /**
     * Treatment of the frames in one direction between two nodes.
     *
     * @param duplicateProbability chance that a frame arrives a second time, up to three seconds later
     * @param bytesPerSecond bandwidth; 0 for no limit
     */
    record Rule(
            double dropProbability,
            long extraDelayNanos,
            boolean reorder,
            double duplicateProbability,
            long bytesPerSecond) {
        static final Rule OPEN = new Rule(0, 0, false);
        static final Rule CUT = new Rule(1, 0, false);

        Rule(double dropProbability, long extraDelayNanos, boolean reorder) {
            this(dropProbability, extraDelayNanos, reorder, 0, 0);
        }

        static Rule slow(long bytesPerSecond, long delayNanos) {
            return new Rule(0, delayNanos, false, 0, bytesPerSecond);
        }
    }

    private record Link(String from, String to) {}

    private record Event(long atNanos, long sequence, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int order = Long.compare(atNanos, other.atNanos);
            return order != 0 ? order : Long.compare(sequence, other.sequence);
        }
    }

    private final Map<Link, Long> lastArrival = new HashMap<>();
    private final Map<Link, Long> busyUntil = new HashMap<>();
    private final Map<Link, Long> sentBytes = new HashMap<>();
    private final Map<Link, Integer> delivered = new HashMap<>();

    SimWorld(long seed) {
        random = new Random(seed);
    }

    long now() {
        return nowNanos;
    }

    void at(long delayNanos, Runnable action) {
        events.add(new Event(nowNanos + delayNanos, sequence++, action));
    }

    /** Runs all events of the next {@code nanos}. */
    void runFor(long nanos) {
        long end = nowNanos + nanos;
        while (!events.isEmpty() && events.peek().atNanos <= end) {
            Event event = events.poll();
            nowNanos = event.atNanos;
            event.action.run();
        }
        nowNanos = end;
    }

    void rule(String from, String to, Rule rule) {
        rules.put(new Link(from, to), rule);
    }

    void heal() {
        rules.clear();
    }

    /** Cuts both directions between a node and the others. */
    void isolate(String node, Set<String> others) {
        for (String other : others) {
            rule(node, other, Rule.CUT);
            rule(other, node, Rule.CUT);
        }
    }

    boolean isOpen(String from, String to) {
        return rules.getOrDefault(new Link(from, to), Rule.OPEN).dropProbability < 1;
    }

    /** Whether one of the four connections of a probe is accepted in time. Bandwidth does not matter to a probe. */
    boolean connectsWithin(String from, String to, long nanos) {
        Rule there = rules.getOrDefault(new Link(from, to), Rule.OPEN);
        Rule back = rules.getOrDefault(new Link(to, from), Rule.OPEN);
        double failureProbability = 1 - (1 - there.dropProbability) * (1 - back.dropProbability);
        return there.extraDelayNanos + back.extraDelayNanos < nanos
                && random.nextDouble() >= Math.pow(failureProbability, 4);
    }

    /** Delivers after 0.1 to 3 ms, in order unless the rule says otherwise, or never. */
    void deliver(String from, String to, int bytes, Runnable arrival) {
        Link link = new Link(from, to);
        Rule rule = rules.getOrDefault(link, Rule.OPEN);
        if (random.nextDouble() < rule.dropProbability) {
            return;
        }
        long sent = nowNanos;
        if (rule.bytesPerSecond > 0) {
            sent = Math.max(sent, busyUntil.getOrDefault(link, 0L)) + bytes * 1_000_000_000L / rule.bytesPerSecond;
            busyUntil.put(link, sent);
        }
        long at = sent + 100_000 + random.nextLong(2_900_000) + rule.extraDelayNanos;
        if (!rule.reorder) {
            at = Math.max(at, lastArrival.getOrDefault(link, 0L));
            lastArrival.put(link, at);
        }
        delivered.merge(link, 1, Integer::sum);
        sentBytes.merge(link, (long) bytes, Long::sum);
        at(at - nowNanos, arrival);
        if (rule.duplicateProbability > 0 && random.nextDouble() < rule.duplicateProbability) {
            at(at - nowNanos + random.nextLong(3_000_000_000L), arrival);
        }
    }

    /** Size of the frames that were delivered or are in flight. */
    long sentBytes(String from, String to) {
        return sentBytes.getOrDefault(new Link(from, to), 0L);
    }

    /** Number of frames that were delivered or are in flight. */
    int delivered(String from, String to) {
        return delivered.getOrDefault(new Link(from, to), 0);
    }

    /** A random element of a non-empty list. */
    <T> T anyOf(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }

    /** The elements in random order. */
    <T> List<T> shuffled(List<T> list) {
        List<T> copy = new ArrayList<>(list);
        java.util.Collections.shuffle(copy, random);
        return copy;
    }
}
