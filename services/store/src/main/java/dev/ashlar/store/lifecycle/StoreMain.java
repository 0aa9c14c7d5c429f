package dev.ashlar.store.lifecycle;

import jakarta.inject.Inject;

import io.quarkus.runtime.ImageMode;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.QuarkusApplication;
import io.quarkus.runtime.annotations.QuarkusMain;
import org.jboss.logging.Logger;

import dev.ashlar.access.load.ConnectionGuard;
import dev.ashlar.access.tls.ApiProperties;
import dev.ashlar.backup.job.JobCommand;
import dev.ashlar.backup.job.JobReport;
import dev.ashlar.common.disk.StartRefusedException;
import dev.ashlar.common.dns.NameCache;
import dev.ashlar.node.log.ConsoleLog;
import dev.ashlar.node.stop.BeforeShutdown;
import dev.ashlar.store.backup.CheckpointConversion;
import dev.ashlar.store.backup.RecoverCommand;
import dev.ashlar.store.secrets.SecretsJob;

/**
 * Entry point of the store process. The API and the health checks answer from the start; {@link StoreNode} does the
 * rest.
 *
 * <p>With the argument {@code recover} the process runs {@link RecoverCommand} instead of a store, and with
 * {@code secrets} it runs {@link SecretsJob}.
 *
 * <p>Leaderships move away before the framework shuts down, since the API must still answer in the meantime.
 */
@QuarkusMain
public class StoreMain implements QuarkusApplication {
    private static final Logger LOG = Logger.getLogger(StoreMain.class);

    /** Exit code of a process that could not start. */
    static final int EXIT_REFUSED = 2;

    @Inject
    StoreNode node;

    @Inject
    ConsoleLog console;

    public static void main(String... args) {
        NameCache.shorten();
        if (JobCommand.isAsked(args) || RecoverCommand.isAsked(args)) {
            JobReport report = new JobReport();
            int exitCode = JobCommand.isAsked(args)
                    ? JobCommand.run(args, System.getenv(), CheckpointConversion::run, report)
                    : RecoverCommand.run(args, System.getenv(), System.out, System.err, report);
            report.writeTo(JobReport.TERMINATION_LOG);
            System.exit(exitCode);
        }
        if (SecretsJob.isAsked(args)) {
            JobCommand.quietLogs();
            System.exit(SecretsJob.run(args, System.getenv(), System.out));
        }
        ConnectionGuard.install();
        ApiProperties.of(System.getenv()).forEach(System::setProperty);
        EventLoops.properties(System.getenv(), Runtime.getRuntime().availableProcessors())
                .forEach(System::setProperty);
        Quarkus.run(StoreMain.class, args);
    }

    @Override
    public int run(String... args) {
        console.install();
        try {
            node.start();
        } catch (StartRefusedException refused) {
            LOG.errorf("the store does not start: %s", refused.getMessage());
            return EXIT_REFUSED;
        }
        BeforeShutdown.install(node::stop);
        if (ImageMode.current().isNativeImage()) {
            IdleMemory.start();
        }
        Quarkus.waitForExit();
        node.stop();
        return node.exitCode();
    }
}
