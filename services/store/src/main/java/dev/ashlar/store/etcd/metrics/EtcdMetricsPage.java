package dev.ashlar.store.etcd.metrics;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.distribution.HistogramSnapshot;

import dev.ashlar.common.metrics.PrometheusText;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.store.etcd.adapter.EtcdBackend;
import dev.ashlar.store.etcd.local.LocalKeyspaces;
import dev.ashlar.store.replica.IntegrityLoop;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.SyncLatency;

/**
 * {@code /metrics} on etcd's port: those of etcd's series that have a meaning here, as if one keyspace were the whole etcd. A
 * series whose value this store does not know is left out, since a zero would raise etcd's alerts. Reads only memory.
 */
@Singleton
class EtcdMetricsPage {
    private final LocalKeyspaces local;
    private final IntegrityLoop integrity;
    private final SyncLatency syncs;

    @Inject
    EtcdMetricsPage(LocalKeyspaces local, IntegrityLoop integrity, SyncLatency syncs) {
        this.local = local;
        this.integrity = integrity;
        this.syncs = syncs;
    }

    String of(EtcdBackend keyspace, GrpcStats calls) {
        PrometheusText page = new PrometheusText();
        Optional<Replica> replica = local.replica();
        boolean hasLeader = !keyspace.problem().equals(Optional.of(EtcdError.NO_LEADER));
        page.family("etcd_server_version", "gauge", "Always 1; the label has the version of etcd's API")
                .sample("", "server_version=\"" + Backend.VERSION + "\"", 1);
        page.gauge("etcd_server_has_leader", "1 when this store hears a leader", hasLeader ? 1 : 0);
        page.gauge(
                "etcd_server_is_leader",
                "1 when this store leads",
                replica.filter(Replica::leads).isPresent() ? 1 : 0);
        page.gauge("etcd_debugging_mvcc_current_revision", "Revision of the keyspace", keyspace.revision());
        page.gauge(
                "etcd_debugging_mvcc_watcher_total",
                "Watches of the keyspace at this store",
                keyspace.load().watches());
        replica.ifPresent(here -> writeReplica(page, here, keyspace.name()));
        calls.writeTo(page);
        return page.toString();
    }

    private void writeReplica(PrometheusText page, Replica replica, String name) {
        page.gauge("etcd_server_is_learner", "1 when this store's replica does not vote", replica.votes() ? 0 : 1);
        page.family("etcd_server_leader_changes_seen_total", "counter", "New leaders that this store has seen")
                .sample("", "", replica.group().leaderChanges());
        Optional.ofNullable(replica.kv().keyspaces().byName().get(name))
                .ifPresent(entry -> writeSize(page, replica, entry));

        HistogramSnapshot synced = syncs.snapshot();
        page.family("etcd_disk_wal_fsync_duration_seconds", "histogram", "Duration of a sync of this store's log");
        for (CountAtBucket bucket : synced.histogramCounts()) {
            // A sync may have ended between the count and the buckets.
            page.bucket("", bucket.bucket(TimeUnit.SECONDS), Math.min((long) bucket.count(), synced.count()));
        }
        page.totals("", synced.count(), synced.total(TimeUnit.SECONDS));
    }

    private void writeSize(PrometheusText page, Replica replica, KeyspaceEntry entry) {
        replica.kv().keyspaces().get(entry.getNumber()).ifPresent(seen -> {
            page.gauge(
                    "etcd_mvcc_db_total_size_in_bytes", "Size of the keyspace, as its quota counts it", seen.bytes());
            page.gauge(
                    "etcd_mvcc_db_total_size_in_use_in_bytes", "The same: freed space counts in neither", seen.bytes());
        });
        if (entry.getQuotaBytes() > 0) {
            page.gauge(
                    "etcd_server_quota_backend_bytes", "Quota of the keyspace, if it has one", entry.getQuotaBytes());
        }
        integrity
                .keyCounts(replica.shard())
                .ifPresent(keys -> page.gauge(
                        "etcd_debugging_mvcc_keys_total",
                        "Keys at the last comparison of replicas",
                        keys.ofKeyspace(entry.getNumber())));
    }
}
