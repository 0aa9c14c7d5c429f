package dev.ashlar.node.stop;

import java.util.List;

import io.quarkus.runtime.RuntimeValue;
import io.quarkus.runtime.shutdown.ShutdownConfig;
import io.quarkus.runtime.shutdown.ShutdownListener;
import io.quarkus.runtime.shutdown.ShutdownRecorder;
import io.smallrye.config.SmallRyeConfig;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Shutdown listener that runs the stop of a service before Quarkus's own shutdown, which closes the API first. Without
 * it the API would be closed while the service still waits or transfers leaderships, and requests that could be served
 * would fail (S6).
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
