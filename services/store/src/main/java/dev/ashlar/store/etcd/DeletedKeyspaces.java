package dev.ashlar.store.etcd;

import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Vertx;

import dev.ashlar.store.api.StoreAdmission;
import dev.ashlar.store.config.StoreMemory;
import dev.ashlar.store.etcd.adapter.EtcdBackends;
import dev.ashlar.store.etcd.local.LocalWrites;
import dev.ashlar.store.etcd.metrics.CallRecorder;

/**
 * Periodic sweep of the accounts, limits and counters of deleted keyspaces. A callback at the deletion would miss the entries
 * that requests in flight create afterwards.
 */
@Singleton
class DeletedKeyspaces {
    private static final long SWEEP_EVERY_MS = 2_000;

    private final Vertx vertx;
    private final EtcdBackends backends;
    private final StoreMemory memory;
    private final StoreAdmission admission;
    private final LocalWrites writes;
    private final CallRecorder recorder;

    @Inject
    DeletedKeyspaces(
            Vertx vertx,
            EtcdBackends backends,
            StoreMemory memory,
            StoreAdmission admission,
            LocalWrites writes,
            CallRecorder recorder) {
        this.vertx = vertx;
        this.backends = backends;
        this.memory = memory;
        this.admission = admission;
        this.writes = writes;
        this.recorder = recorder;
    }

    void start() {
        vertx.setPeriodic(SWEEP_EVERY_MS, _ -> {
            admission.limits().forget(backends::isUnknown);
            memory.budget().forget(backends::isUnknown);
            writes.forget(backends::isUnknown);
            recorder.forgetDeleted();
        });
    }
}
