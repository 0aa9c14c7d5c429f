package dev.ashlar.node.stop;

import java.util.List;

import io.quarkus.runtime.RuntimeValue;
import io.quarkus.runtime.shutdown.ShutdownConfig;
import io.quarkus.runtime.shutdown.ShutdownListener;
import io.quarkus.runtime.shutdown.ShutdownRecorder;
import io.smallrye.config.SmallRyeConfig;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Shutdown listener that runs the graceful stop of a store or coordinator before Quarkus closes the HTTP API. The
 * process thus keeps serving while it waits for permission to stop and transfers its Raft leaderships, so a planned
 * restart does not fail client requests (promise S6 in docs/architecture.md).
 *
 * <p>Quarkus's shutdown hook waits for its listeners, but only extensions can register them. So this class registers
 * itself through Quarkus's {@code ShutdownRecorder}, as they do.
 */
public final class BeforeShutdown implements ShutdownListener {
    private final Runnable stop;

    private BeforeShutdown(Runnable stop) {
        this.stop = stop;
    }

    /** Registers {@code stop} to run when a shutdown begins, before anything is closed. */
    public static void install(Runnable stop) {
        ShutdownConfig config =
                ConfigProvider.getConfig().unwrap(SmallRyeConfig.class).getConfigMapping(ShutdownConfig.class);
        new ShutdownRecorder(new RuntimeValue<>(config)).setListeners(List.of(new BeforeShutdown(stop)), false);
    }

    @Override
    public void preShutdown(ShutdownNotification notification) {
        try {
            stop.run();
        } finally {
            notification.done();
        }
    }
}
