package dev.ashlar.backup.job;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.smallrye.config.Converters;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import org.eclipse.microprofile.config.spi.Converter;

import dev.ashlar.backup.archiver.ArchiverSettings;
import dev.ashlar.backup.restore.SeedStatus;
import dev.ashlar.backup.s3.Bucket;
import dev.ashlar.backup.s3.S3Location;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Connection;
import dev.ashlar.client.http.Endpoints;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Tls;
import dev.ashlar.client.http.TokenFile;
import dev.ashlar.client.http.TokenSource;
import dev.ashlar.common.cluster.ClusterHeader;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.query.Durations;

/**
 * The environment variables of the Jobs, which docs/settings.md lists. A Job reads those that it needs before it changes
 * anything, so a wrong variable of the backup Job in a shared Secret stops no restore. An empty variable is unset.
 */
final class JobSettings {
    /** A variable has a value that cannot be used. */
    static final class InvalidException extends IOException {
        private static final long serialVersionUID = 1;

        InvalidException(String message) {
            super(message);
        }
    }

    private final Map<String, String> environment;
    private final SmallRyeConfig config;

    /** Uses no discovery and no expressions: Quarkus has not started, and a token may contain a dollar sign. */
    JobSettings(Map<String, String> environment) {
        this.environment = environment;
        this.config = new SmallRyeConfigBuilder()
                .withSources(new PropertiesConfigSource(environment, "environment"))
                .build();
    }

    ApiClient stores() throws IOException {
        return ApiClient.patient(connection());
    }

    /**
     * A client for a Job of several requests, which must all reach the same cluster. The id is that of the running
     * cluster, and never that of a backup. A Job that starts again learns it again.
     */
    ApiClient storesOfOneCluster() throws IOException, InterruptedException {
        ApiClient stores = stores();
        try {
            stores.addHeader(ClusterHeader.NAME, awaitClusterId(stores));
            return stores;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            stores.close();
            throw failed;
        }
    }

    private String awaitClusterId(ApiClient stores) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout().toNanos();
        String cause = "";
        do {
            JsonValue view = JsonValue.parse(stores.ask(Call.get("/v1/cluster")).body());
            if (view.path("shards").size() > 0 || SeedStatus.of(stores).state() == SeedState.WAITING) {
                return view.path("cluster_id").asText();
            }
            if (!cause.equals(SeedStatus.forming(view))) {
                cause = SeedStatus.forming(view);
                System.out.println("restore: waiting, since " + cause);
            }
            TimeUnit.SECONDS.sleep(1);
        } while (System.nanoTime() - deadlineNanos < 0);
        throw new IOException("the cluster has no shards yet: " + cause + ". Nothing was changed");
    }

    /** Without the variable a restore writes no temporary file: a pod is evicted when a volume exceeds its limit. */
    Optional<Path> sortDirectory() {
        return text("ASHLAR_SORT_DIR").map(Path::of);
    }

    /** The files that declare keyspaces, as for the stores. */
    Optional<Path> keyspacesDirectory() {
        return text("ASHLAR_KEYSPACES_DIR").map(Path::of);
    }

    Connection connection() throws IOException {
        Optional<String> token = text("ASHLAR_TOKEN");
        Optional<String> tokenFile = text("ASHLAR_TOKEN_FILE");
        Optional<TokenSource> source = Optional.empty();
        if (token.isPresent() && tokenFile.isPresent()) {
            throw new InvalidException("both ASHLAR_TOKEN and ASHLAR_TOKEN_FILE are set: remove one of them");
        }
        if (tokenFile.isPresent()) {
            try {
                Path file = Path.of(tokenFile.get());
                source = Optional.of(new TokenFile(file, Files.readString(file).strip()));
            } catch (IOException unreadable) {
                throw new InvalidException("ASHLAR_TOKEN_FILE cannot be read: " + unreadable);
            }
        }
        return new Connection(
                Endpoints.parse(text("ASHLAR_STORE_URL").orElse("http://store:8080")),
                token,
                text("ASHLAR_CA_FILE").map(Tls::trusting),
                timeout(),
                Optional.empty(),
                source);
    }

    /** How long each request is retried while the cluster is unavailable. */
    Duration timeout() throws InvalidException {
        return Duration.ofSeconds(positive("ASHLAR_WAIT_S", 300));
    }

    int keptInVolume() throws InvalidException {
        return positive("ASHLAR_KEEP", 7);
    }

    int keptInBucket() throws InvalidException {
        return positive("ASHLAR_S3_KEEP", 30);
    }

    ArchiverSettings archiver() throws InvalidException {
        int port = number("ASHLAR_MANAGEMENT_PORT", 9000, 65_535);
        return new ArchiverSettings(
                duration("ASHLAR_ARCHIVE_UPLOAD_EVERY", "10s", Duration.ofMinutes(1)),
                duration("ASHLAR_ARCHIVE_BASE_EVERY", "24h", Duration.ofDays(30)),
                (long) positive("ASHLAR_ARCHIVE_BASE_AFTER_MIB", 1_024) << 20,
                duration("ASHLAR_ARCHIVE_KEEP", "168h", Duration.ofDays(3_650)),
                new InetSocketAddress(text("ASHLAR_MANAGEMENT_HOST").orElse("0.0.0.0"), port));
    }

    private Duration duration(String name, String otherwise, Duration max) throws InvalidException {
        String text = text(name).orElse(otherwise);
        try {
            Duration duration = Duration.ofMillis(Durations.parseMs(name, text, 1_000, max.toMillis()));
            if (duration.toMillisPart() != 0) {
                throw invalid(name, "a whole number of seconds");
            }
            return duration;
        } catch (ApiException wrong) {
            throw new InvalidException(wrong.getMessage());
        }
    }

    boolean makesCheckpoints() throws InvalidException {
        return flag("ASHLAR_CHECKPOINT");
    }

    boolean separatesApis() throws InvalidException {
        return flag("ASHLAR_SEPARATE_APIS");
    }

    /** Opens the bucket, if one is named. */
    Optional<Bucket> bucket() throws InvalidException {
        Optional<String> url = text("ASHLAR_S3_URL");
        try {
            return url.isEmpty()
                    ? Optional.empty()
                    : Optional.of(Bucket.open(S3Location.parse(url.get()).asFolder(), environment));
        } catch (IOException unusable) {
            throw new InvalidException("ASHLAR_S3_URL: " + unusable.getMessage());
        }
    }

    private int positive(String name, int otherwise) throws InvalidException {
        return number(name, otherwise, Integer.MAX_VALUE);
    }

    private int number(String name, int otherwise, int max) throws InvalidException {
        Converter<Integer> inRange =
                Converters.rangeValueConverter(config.requireConverter(Integer.class), 1, true, max, true);
        return value(name, inRange, "a whole number from 1 to " + max).orElse(otherwise);
    }

    /** SmallRye's converter alone takes every unknown word for false. */
    private boolean flag(String name) throws InvalidException {
        Converter<Boolean> strict = Converters.patternValidatingConverter(
                config.requireConverter(Boolean.class), "(?i)true|yes|on|1|false|no|off|0");
        return value(name, strict, "true or false").orElse(false);
    }

    private <T> Optional<T> value(String name, Converter<T> converter, String expected) throws InvalidException {
        try {
            return text(name).isEmpty()
                    ? Optional.empty()
                    : config.getOptionalValue(name, Converters.newTrimmingConverter(converter));
        } catch (IllegalArgumentException wrong) {
            throw invalid(name, expected);
        }
    }

    private InvalidException invalid(String name, String expected) {
        return new InvalidException(name + " is '" + text(name).orElse("") + "'; it must be " + expected);
    }

    private Optional<String> text(String name) {
        return config.getOptionalValue(name, String.class).map(String::strip).filter(value -> !value.isEmpty());
    }
}
