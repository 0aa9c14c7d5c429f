package dev.ashlar.acceptance.cluster;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import javax.net.ssl.SSLContext;

import dev.ashlar.launch.Programs;

/** Changes to the environment with which the processes of a cluster start. */
public interface Settings {
    /** The default settings for every process. */
    Settings DEFAULT = (name, environment) -> {};

    /** Stores serve etcd's API on {@link ServerProcess#etcdPort()}. */
    Settings ETCD = (name, environment) -> {
        if (name.startsWith("store-")) {
            int http = Integer.parseInt(environment.get("QUARKUS_HTTP_PORT"));
            environment.put("ASHLAR_ETCD_PORT", Integer.toString(ServerProcess.etcdPort(http)));
        }
    };

    /** The default settings, with processes that start like those in the images. */
    Settings AS_SHIPPED = new Settings() {
        @Override
        public void apply(String name, Map<String, String> environment) {}

        @Override
        public Start start() {
            return Start.AS_SHIPPED;
        }
    };

    /**
     * Changes the environment of one process. Called once for each process, before its first start.
     *
     * @param name such as {@code store-0}
     * @param environment the default environment, to be changed in place
     */
    void apply(String name, Map<String, String> environment);

    /** The token that status queries send; empty for none. */
    default String token() {
        return "";
    }

    /** The trusted certificates for status queries; empty when the API does not use TLS. */
    default Optional<SSLContext> trust() {
        return Optional.empty();
    }

    /** The heap of the stores, when it is not that of {@code ashlar dev}. */
    default OptionalInt storeHeapMib() {
        return OptionalInt.empty();
    }

    /** How the JVMs start. */
    enum Start {
        /** With the cache of the build if there is one, else like {@link #AS_SHIPPED}. */
        FAST,
        /** Like {@link #FAST}, and as JVMs even in tests of native executables. */
        ALWAYS_JVM,
        /** With the jar and the class loader of the images. */
        AS_SHIPPED
    }

    default Start start() {
        return Start.FAST;
    }

    /** The build from which the processes start first. */
    default Programs build() {
        return Programs.find();
    }
}
