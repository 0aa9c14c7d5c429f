package dev.ashlar.store.etcd.metrics;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import dev.ashlar.common.admission.Load;
import dev.ashlar.common.cluster.StoreLoad.KeyspaceLoad;

/** Request rates of the keyspaces at this store, from the differences of their counters. For one thread at a time. */
final class KeyspaceRates {
    private record Counts(long begun, long refused) {}

    private Map<Integer, Counts> last = Map.of();
    private long lastNanos = System.nanoTime();

    /** The keyspaces with requests since the last call, busiest first. {@code loads} is by their numbers. */
    List<KeyspaceLoad> sinceLastCall(Map<Integer, Load> loads) {
        Map<Integer, Counts> before = last;
        long nowNanos = System.nanoTime();
        double seconds = (nowNanos - lastNanos) / 1e9;
        Map<Integer, Counts> now = new HashMap<>();
        loads.forEach((number, load) -> now.put(number, new Counts(load.begun(), load.refused())));
        last = now;
        lastNanos = nowNanos;
        return now.entrySet().stream()
                .map(each -> {
                    Counts from = before.getOrDefault(each.getKey(), new Counts(0, 0));
                    return new KeyspaceLoad(
                            each.getKey(),
                            perSecond(each.getValue().begun() - from.begun(), seconds),
                            perSecond(each.getValue().refused() - from.refused(), seconds));
                })
                .filter(load -> load.requestsPerS() + load.refusedPerS() > 0)
                .sorted(Comparator.comparingDouble(load -> -load.requestsPerS() - load.refusedPerS()))
                .toList();
    }

    private static double perSecond(long count, double seconds) {
        return Math.round(10 * count / seconds) / 10.0;
    }
}
