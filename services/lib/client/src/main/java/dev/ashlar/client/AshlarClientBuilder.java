package dev.ashlar.client;

import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Connection;
import dev.ashlar.client.http.Endpoints;
import dev.ashlar.client.http.SharedHttp;
import dev.ashlar.client.http.Tls;
import dev.ashlar.client.http.TokenFile;
import dev.ashlar.common.error.ErrorCode;

/** A builder of {@link AshlarClient}s. This class is not thread-safe. */
@SuppressWarnings("InvalidBlockTag") // Javadoc allows @hidden on methods.
public final class AshlarClientBuilder {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private String endpoints = "http://127.0.0.1:8080";
    private Optional<String> token = Optional.empty();
    private Optional<Path> tokenFile = Optional.empty();
    private Optional<SSLContext> trust = Optional.empty();
    private Duration timeout = TIMEOUT;
    private Optional<Connection> connection = Optional.empty();
    private Optional<String> keyspace = Optional.empty();
    private Optional<HttpClient> httpClient = Optional.empty();
    private boolean toLeaders = true;
    private boolean patient = true;
    private boolean gather = true;
    private Runnable onFailedAttempt = () -> {};

    AshlarClientBuilder() {}

    /**
     * Sets the base URLs of up to 32 stores or proxies, separated by commas. The default is
     * {@code http://127.0.0.1:8080}.
     */
    public AshlarClientBuilder endpoints(String list) {
        endpoints = list;
        return this;
    }

    /** Sets the bearer token. */
    public AshlarClientBuilder token(String secret) {
        token = Optional.of(secret);
        return this;
    }

    /** Trusts only the CA certificates of this PEM file for HTTPS. */
    public AshlarClientBuilder authority(Path pem) {
        return trust(Tls.trusting(pem.toString()));
    }

    /** Sets the CAs to trust for HTTPS, and the client's certificate. */
    public AshlarClientBuilder trust(SSLContext context) {
        trust = Optional.of(context);
        return this;
    }

    /** Sets how long a call is retried in all. The default is 15 s. The wait for a lock does not count. */
    public AshlarClientBuilder timeout(Duration limit) {
        timeout = limit.compareTo(Locks.FOREVER) > 0 ? Locks.FOREVER : limit;
        return this;
    }

    /**
     * Sets the endpoints, the token, the trust and the timeout at once.
     *
     * @hidden for the command line
     */
    public AshlarClientBuilder connection(Connection ready) {
        connection = Optional.of(ready);
        return this;
    }

    /**
     * Reads the bearer token from a file, which excludes {@link #token}. The client rereads the file, so the token can
     * be rotated.
     */
    public AshlarClientBuilder tokenFile(Path file) {
        tokenFile = Optional.of(file);
        return this;
    }

    /**
     * Sets the keyspace of all calls. By default the client uses the keys of {@code /v1/kv}. A keyspace has
     * {@link Leases} in place of times to live, and no {@linkplain AshlarClient#history history}. The exception is
     * {@code default} in a cluster with one shard, which has the keys and the locks of {@code /v1/kv}.
     */
    public AshlarClientBuilder keyspace(String name) {
        keyspace = Optional.of(name);
        return this;
    }

    /**
     * Sets whether requests go directly to the leaders of their shards, when those can be reached. The default is true.
     */
    public AshlarClientBuilder toLeaders(boolean directly) {
        toLeaders = directly;
        return this;
    }

    /**
     * Sets whether a call is retried while no store can be reached. The default is true.
     *
     * @hidden for the command line
     */
    public AshlarClientBuilder patient(boolean untilTimeout) {
        patient = untilTimeout;
        return this;
    }

    /**
     * Sets a listener that runs after each attempt that has failed in a way that allows a retry.
     *
     * @hidden for the command line
     */
    public AshlarClientBuilder onFailedAttempt(Runnable listener) {
        onFailedAttempt = listener;
        return this;
    }

    /**
     * Sets whether concurrent puts and deletions may share requests. The default is true. With hundreds of writing
     * threads, batching halves the CPU time of the stores.
     */
    public AshlarClientBuilder gather(boolean together) {
        gather = together;
        return this;
    }

    /**
     * Sends all requests through the application's HTTP client, such as one that records metrics or traces. That
     * client's own TLS, proxy and connect timeout apply, so it excludes {@link #authority} and {@link #trust}.
     * {@link AshlarClient#close} leaves it open.
     *
     * @since 0.6.0
     */
    public AshlarClientBuilder httpClient(HttpClient client) {
        httpClient = Optional.of(client);
        return this;
    }

    /**
     * Returns a new client, which the caller must close. This method sends no request.
     *
     * @throws AshlarException if the options are not valid, or the token file cannot be read
     */
    public AshlarClient build() {
        if (token.isPresent() && tokenFile.isPresent()) {
            throw AshlarException.notSent(
                    ErrorCode.INVALID_ARGUMENT, "token and tokenFile exclude each other: set only one of them");
        }
        Connection given =
                connection.orElseGet(() -> new Connection(Endpoints.parse(endpoints), token, trust, timeout));
        Connection scoped = keyspace.map(given::in).orElse(given);
        Connection made = tokenFile.map(TokenFile::open).map(scoped::with).orElse(scoped);
        if (httpClient.isPresent() && made.trust().isPresent()) {
            throw AshlarException.notSent(
                    ErrorCode.INVALID_ARGUMENT,
                    "httpClient excludes authority and trust: give the SSLContext to that HttpClient");
        }
        SharedHttp http = new SharedHttp(made, httpClient);
        ApiClient api = ApiClient.sharing(http, made, patient);
        api.onFailedAttempt(onFailedAttempt);
        return new AshlarClient(new Sender(http, made, api, toLeaders, gather));
    }
}
