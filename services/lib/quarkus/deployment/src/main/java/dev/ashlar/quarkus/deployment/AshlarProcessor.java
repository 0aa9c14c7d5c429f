package dev.ashlar.quarkus.deployment;

import io.quarkus.arc.deployment.AdditionalBeanBuildItem;
import io.quarkus.deployment.Capabilities;
import io.quarkus.deployment.Capability;
import io.quarkus.deployment.annotations.BuildProducer;
import io.quarkus.deployment.annotations.BuildStep;
import io.quarkus.deployment.annotations.ExecutionTime;
import io.quarkus.deployment.annotations.Record;
import io.quarkus.deployment.builditem.ExtensionSslNativeSupportBuildItem;
import io.quarkus.deployment.builditem.FeatureBuildItem;
import io.quarkus.deployment.builditem.RunTimeConfigBuilderBuildItem;
import io.quarkus.deployment.builditem.ShutdownContextBuildItem;
import io.quarkus.deployment.metrics.MetricsFactoryConsumerBuildItem;
import io.quarkus.smallrye.health.deployment.spi.HealthBuildItem;

import dev.ashlar.quarkus.runtime.AshlarBeans;
import dev.ashlar.quarkus.runtime.AshlarConfigBuilder;
import dev.ashlar.quarkus.runtime.AshlarRecorder;
import dev.ashlar.quarkus.runtime.SettingsEvents;

/** The build steps. Classes that need an optional extension are named by strings, since they may not be loadable. */
class AshlarProcessor {
    private static final String FEATURE = "ashlar";

    @BuildStep
    FeatureBuildItem feature() {
        return new FeatureBuildItem(FEATURE);
    }

    @BuildStep
    ExtensionSslNativeSupportBuildItem tls() {
        return new ExtensionSslNativeSupportBuildItem(FEATURE);
    }

    @BuildStep
    RunTimeConfigBuilderBuildItem configSource() {
        return new RunTimeConfigBuilderBuildItem(AshlarConfigBuilder.class);
    }

    @BuildStep
    void beans(Capabilities capabilities, BuildProducer<AdditionalBeanBuildItem> beans) {
        beans.produce(new AdditionalBeanBuildItem(AshlarBeans.class, SettingsEvents.class));
        if (capabilities.isPresent(Capability.SCHEDULER)) {
            beans.produce(AdditionalBeanBuildItem.unremovableOf("dev.ashlar.quarkus.NotLeader"));
        }
    }

    @BuildStep
    HealthBuildItem readiness() {
        return new HealthBuildItem("dev.ashlar.quarkus.runtime.AshlarHealthCheck", true);
    }

    @BuildStep
    @Record(ExecutionTime.STATIC_INIT)
    void closeClient(AshlarRecorder recorder, ShutdownContextBuildItem shutdown) {
        recorder.closeClientLast(shutdown);
    }

    @BuildStep
    @Record(ExecutionTime.RUNTIME_INIT)
    MetricsFactoryConsumerBuildItem metrics(AshlarRecorder recorder) {
        return new MetricsFactoryConsumerBuildItem(recorder.metrics());
    }
}
