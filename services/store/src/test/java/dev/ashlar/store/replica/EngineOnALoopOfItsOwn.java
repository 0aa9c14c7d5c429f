package dev.ashlar.store.replica;

import jakarta.annotation.Priority;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;

import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.config.StoreMemory;

/**
 * Storage for tests that run in this JVM: the engine shares no thread with the API, as on a machine with many
 * processors, so that a test can block the engine and still send requests. The processes in {@code services/tests/acceptance}
 * have one thread for both on small machines.
 */
@Alternative
@Priority(1)
@Singleton
public class EngineOnALoopOfItsOwn extends RocksReplicaStorage {
    private final Vertx vertx;

    @Inject
    EngineOnALoopOfItsOwn(StoreConfig config, StoreMemory memory) {
        this(Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1)), config, memory);
    }

    private EngineOnALoopOfItsOwn(Vertx vertx, StoreConfig config, StoreMemory memory) {
        super(vertx, config, memory);
        this.vertx = vertx;
    }

    @Override
    public synchronized void close() {
        super.close();
        var unused = vertx.close();
    }
}
