package dev.ashlar.cli.bench;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import dev.ashlar.client.AshlarClient;
import dev.ashlar.client.HeldLock;
import dev.ashlar.client.Txn;
import dev.ashlar.client.error.AshlarException;

/** Ashlar's HTTP API, through the Java client. */
record AshlarTarget(AshlarClient client) implements Target {
    private static final Duration LOCK_TTL = Duration.ofSeconds(60);

    @Override
    public void put(String key, byte[] value) throws Failure {
        call(() -> client.put(key, value));
    }

    @Override
    public int get(String key) throws Failure {
        return call(() -> client.get(key)).map(entry -> entry.value().length).orElse(-1);
    }

    @Override
    public boolean update(List<String> keys, List<byte[]> values) throws Failure {
        Txn txn = new Txn();
        for (int i = 0; i < keys.size(); i++) {
            txn.ifExists(keys.get(i)).put(keys.get(i), values.get(i));
        }
        return call(() -> client.txn(txn)).succeeded();
    }

    @Override
    public boolean lockAndRelease(String name) throws Failure {
        Optional<HeldLock> lock = call(() -> client.lock(name, LOCK_TTL, Duration.ZERO));
        return lock.isPresent() && call(lock.get()::release);
    }

    private static <T> T call(Supplier<T> call) throws Failure {
        try {
            return call.get();
        } catch (AshlarException failed) {
            throw Failure.of(failed);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
