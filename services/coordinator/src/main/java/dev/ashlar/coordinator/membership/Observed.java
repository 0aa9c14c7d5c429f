package dev.ashlar.coordinator.membership;

import java.util.Map;
import java.util.Optional;

import dev.ashlar.common.StoreId;

/**
 * Immutable snapshot of what the leading coordinator has observed since it leads. Times are of a monotonic clock, in
 * milliseconds.
 *
 * @param leadingSinceMs when this coordinator became the leader
 * @param leaders leaders by shard; only replicas that the map contains
 * @param members by shard: the newest membership that is known to be committed
 * @param changesSinceMs when this coordinator first saw each running change (by its id) and each step of one (by its
 *     order)
 * @param transferNotBeforeMs by shard: earliest time of the next leadership transfer after failed ones
 * @param changeNotBeforeMs by shard: earliest time of the next change of members after failed ones
 * @param damaged by shard: replicas that must not lead and must be rebuilt, with the reason
 * @param registeredSinceMs when this coordinator first saw each store's current incarnation, or the first of the
 *     incarnations before it that never sent a heartbeat
 */
public record Observed(
        long leadingSinceMs,
        Map<StoreId, StoreSeen> stores,
        Map<Integer, LeaderSeen> leaders,
        Map<Integer, MembersSeen> members,
        Map<Long, Long> changesSinceMs,
        Map<Integer, Long> transferNotBeforeMs,
        Map<Integer, Long> changeNotBeforeMs,
        Map<Integer, Map<Long, String>> damaged,
        Map<StoreId, Long> registeredSinceMs) {
    public Observed {
        stores = Map.copyOf(stores);
        registeredSinceMs = Map.copyOf(registeredSinceMs);
        leaders = Map.copyOf(leaders);
        members = Map.copyOf(members);
        changesSinceMs = Map.copyOf(changesSinceMs);
        transferNotBeforeMs = Map.copyOf(transferNotBeforeMs);
        changeNotBeforeMs = Map.copyOf(changeNotBeforeMs);
        damaged = Map.copyOf(damaged);
    }

    /** Whether a replica is damaged: it must not lead and must be rebuilt. */
    public boolean isDamaged(int shard, long replica) {
        return damaged.getOrDefault(shard, Map.of()).containsKey(replica);
    }

    /** Whether a replica's state differs from that of the majority. Its store does not know, and serves reads from it. */
    public boolean hasDiverged(int shard, long replica) {
        return damaged.getOrDefault(shard, Map.of()).getOrDefault(replica, "").startsWith(Integrity.DIVERGED);
    }

    /** Empty observations, at the start of a leadership. */
    public static Observed nothing(long leadingSinceMs) {
        return new Observed(
                leadingSinceMs, Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), Map.of());
    }

    public Optional<StoreSeen> store(StoreId id) {
        return Optional.ofNullable(stores.get(id));
    }

    /** Start of the time of silence of a store that has not sent a heartbeat. */
    public long registeredSinceMs(StoreId id) {
        return registeredSinceMs.getOrDefault(id, leadingSinceMs);
    }

    /** Time since the last heartbeat of a store, at most since this coordinator became the leader, in milliseconds. */
    public long silentMs(StoreId id, long nowMs) {
        long heardMs = store(id).map(StoreSeen::lastMs).orElse(leadingSinceMs);
        return nowMs - Math.max(heardMs, leadingSinceMs);
    }

    public Optional<MembersSeen> members(int shard) {
        return Optional.ofNullable(members.get(shard));
    }

    /** The leader of a shard, if a replica has reported it lately. */
    public Optional<LeaderSeen> leader(int shard, long nowMs) {
        return Optional.ofNullable(leaders.get(shard)).filter(leader -> leader.freshAt(nowMs));
    }
}
