package dev.ashlar.coordinator.membership;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

import dev.ashlar.common.cluster.ReplicaCheck;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardRecord;

/**
 * Comparison of the checksums of one shard's replicas (S3).
 *
 * <ol>
 *   <li>Checksums are kept by the log index at which they were taken, for the newest {@value #INDEXES_KEPT} indexes,
 *       since a replica may be some verifications behind.
 *   <li>If more than half of the shard's voters have the same checksum at an index, a replica with another checksum is
 *       damaged. Without such a majority no replica is marked as damaged.
 *   <li>Damage that a store reports of the bytes on its own disk counts at once. It is forgotten when the store, after a
 *       restart or a snapshot, no longer reports it. A restart fixes no corrupt block, so corruption is forgotten only
 *       after a verification.
 *   <li>A replica that differs stays damaged until it is removed from the map: a state that was wrong once does not
 *       become right by itself.
 * </ol>
 *
 * <p>Not thread-safe; {@link Observations} guards it.
 */
final class Integrity {
    /** Start of the reason for a replica that differs from the majority. */
    static final String DIVERGED = "its checksum at index ";

    private static final int INDEXES_KEPT = 8;

    /** RocksDB's texts for a wrong checksum and an unreadable sector, which stores of all releases quote. */
    private static final Predicate<String> CORRUPTION = Pattern.compile(
                    "Corruption|(pread|[Ww]hile reading).*Input/output error")
            .asPredicate();

    private final SortedMap<Long, Map<Long, String>> byIndex = new TreeMap<>();
    private final Map<Long, String> damaged = new HashMap<>();
    private final Map<Long, String> reported = new HashMap<>();

    /** Records a store's verification of the replica that the map assigns to it. */
    void add(ShardRecord shard, ReplicaCheck check) {
        if (!check.damage().isEmpty()) {
            reported.merge(check.replica(), check.damage(), (old, now) -> CORRUPTION.test(old) ? old : now);
        } else if (check.index() > 0 || !CORRUPTION.test(reported.getOrDefault(check.replica(), ""))) {
            reported.remove(check.replica());
        }
        if (check.index() <= 0 || check.checksum().isEmpty()) {
            return;
        }
        Map<Long, String> atIndex = byIndex.computeIfAbsent(check.index(), index -> new TreeMap<>());
        boolean news = atIndex.put(check.replica(), check.checksum()) == null;
        if (byIndex.size() > INDEXES_KEPT) {
            byIndex.remove(byIndex.firstKey());
        }
        if (news) {
            List<Long> voters = shard.replicas().stream()
                    .filter(replica -> replica.kind() == ReplicaRecord.Kind.VOTER)
                    .map(ReplicaRecord::replica)
                    .toList();
            differing(atIndex, voters)
                    .forEach((replica, why) -> damaged.putIfAbsent(replica, DIVERGED + check.index() + " " + why));
        }
    }

    /** The damaged replicas of the shard with the reason, by replica number. */
    Map<Long, String> damaged(ShardRecord shard) {
        damaged.keySet().removeIf(replica -> shard.replica(replica).isEmpty());
        reported.keySet().removeIf(replica -> shard.replica(replica).isEmpty());
        Map<Long, String> all = new HashMap<>(reported);
        all.putAll(damaged);
        return Map.copyOf(all);
    }

    /**
     * The replicas whose checksum differs from the one that more than half of the voters have, with a description of
     * the difference.
     */
    static Map<Long, String> differing(Map<Long, String> checksums, List<Long> voters) {
        Map<String, Integer> votes = new HashMap<>();
        for (Long voter : voters) {
            if (checksums.containsKey(voter)) {
                votes.merge(checksums.get(voter), 1, Integer::sum);
            }
        }
        Map<Long, String> differing = new TreeMap<>();
        votes.entrySet().stream()
                .filter(entry -> entry.getValue() > voters.size() / 2)
                .findFirst()
                .ifPresent(right -> checksums.forEach((replica, checksum) -> {
                    if (!checksum.equals(right.getKey())) {
                        differing.put(
                                replica,
                                "is " + checksum + ", that of " + right.getValue() + " of " + voters.size()
                                        + " voters is " + right.getKey());
                    }
                }));
        return differing;
    }
}
