package dev.ashlar.store.etcd.admin;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Vertx;

import dev.ashlar.common.cluster.StoreEvent;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.store.etcd.local.LocalKeyspaces;
import dev.ashlar.store.keyspace.VisibleKeyspaces;
import dev.ashlar.store.keyspace.VisibleKeyspaces.Seen;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.replica.Replica;

/**
 * Keyspaces that have used nearly all of their quota. Every store with a replica follows them, and the one that leads tells
 * the coordinators when another one is full: an event {@code keyspace_full}.
 */
@Singleton
public class FullKeyspaces {
    private static final long LOOK_EVERY_MS = 5_000;
    /** Part of a quota that is left when a keyspace counts as full: a large value may be refused then. */
    private static final int PART_LEFT = 20;

    private final Vertx vertx;
    private final LocalKeyspaces local;
    private final Membership membership;
    /** Names of the full keyspaces; empty until the first look. */
    private volatile Optional<Set<String>> full = Optional.empty();

    @Inject
    FullKeyspaces(Vertx vertx, LocalKeyspaces local, Membership membership) {
        this.vertx = vertx;
        this.local = local;
        this.membership = membership;
    }

    static boolean isFull(long bytes, long quotaBytes) {
        return quotaBytes > 0 && bytes >= quotaBytes - quotaBytes / PART_LEFT;
    }

    public void start() {
        vertx.setPeriodic(LOOK_EVERY_MS, timer -> local.replica().ifPresent(this::look));
    }

    public int count() {
        return full.map(Set::size).orElse(0);
    }

    private void look(Replica replica) {
        VisibleKeyspaces keyspaces = replica.kv().keyspaces();
        Map<String, KeyspaceEntry> byName = keyspaces.byName();
        Set<String> now = byName.values().stream()
                .filter(entry ->
                        isFull(keyspaces.get(entry.getNumber()).map(Seen::bytes).orElse(0L), entry.getQuotaBytes()))
                .map(KeyspaceEntry::getName)
                .collect(Collectors.toUnmodifiableSet());
        Optional<Set<String>> before = full;
        full = Optional.of(now);
        if (replica.leads() && before.isPresent()) {
            now.stream()
                    .filter(name -> !before.get().contains(name))
                    .forEach(
                            name -> membership.report(
                                    new StoreEvent(
                                            "keyspace_full",
                                            "the keyspace " + name + " has used 95 % of its quota of "
                                                    + byName.get(name).getQuotaBytes()
                                                    + " bytes or more. At the quota, it refuses puts until keys are deleted and compacted")));
        }
    }
}
