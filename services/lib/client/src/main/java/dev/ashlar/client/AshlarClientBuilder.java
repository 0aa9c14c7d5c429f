package dev.ashlar.client;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;

import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Connection;
import dev.ashlar.client.http.Endpoints;
import dev.ashlar.client.http.Tls;
import dev.ashlar.client.http.TokenFile;

/** How a client reaches its cluster. One thread. */
public final class AshlarClientBuilder {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private String endpoints = "http://127.0.0.1:8080";
    private Optional<String> token = Optional.empty();
    private Optional<Path> tokenFile = Optional.empty();
    private Optional<SSLContext> trust = Optional.empty();
    private Duration timeout = TIMEOUT;
    private Optional<Connection> connection = Optional.empty();
    private Optional<String> keyspace = Optional.empty();
    private boolean toLeaders = true;
    private boolean patient = true;
    private boolean brief;
    private boolean gather = true;

    AshlarClientBuilder() {}

    /** Base URLs of stores, or of what stands before them, separated by commas; at most 32. */
    public AshlarClientBuilder endpoints(String list) {
        endpoints = list;
        return this;
    }

    /** The bearer token. */
    public AshlarClientBuilder token(String secret) {
        token = Optional.of(secret);
        return this;
    }

    /** Trusts the certificates of this PEM file alone, for https. */
    public AshlarClientBuilder authority(Path pem) {
        return trust(Tls.trusting(pem.toString()));
    }

    /** The CAs to trust for https, and the client's certificate. */
    public AshlarClientBuilder trust(SSLContext context) {
        trust = Optional.of(context);
        return this;
    }

    /** How long a call tries in all; 15 s by itself. The wait for a lock comes on top. */
    public AshlarClientBuilder timeout(Duration limit) {
        timeout = limit;
        return this;
    }

    /** All of the above at once. */
    public AshlarClientBuilder connection(Connection ready) {
        connection = Optional.of(ready);
        return this;
    }

    /** A file with the bearer token, in place of {@link #token}. The client rereads it, so the token can be rotated. */
    public AshlarClientBuilder tokenFile(Path file) {
        tokenFile = Optional.of(file);
        return this;
    }

    /**
     * The keyspace that has the keys; without it, the client uses those of {@code /v1/kv}. A keyspace other than {@code default} of
     * a cluster with one shard refuses times to live, and every keyspace refuses locks.
     */
    public AshlarClientBuilder keyspace(String name) {
        keyspace = Optional.of(name);
        return this;
    }

    /**
     * Whether leaders are asked directly, when they can be reached; true by default. Costs a request for the shard map.
     */
    public AshlarClientBuilder toLeaders(boolean directly) {
        toLeaders = directly;
        return this;
    }

    /** Whether a call goes on to its timeout also while nobody can be reached; true by itself. */
    public AshlarClientBuilder patient(boolean untilTimeout) {
        patient = untilTimeout;
        return this;
    }

    /** For a process that makes a few calls and ends ({@link ApiClient#brief}); false by itself. Never patient. */
    public AshlarClientBuilder brief(boolean fewCalls) {
        brief = fewCalls;
        return this;
    }

    /**
     * Whether puts and deletions that threads make at the same moment share requests; true by itself. With 256 threads
     * that takes about half the CPU time of the stores and a third of the client's for each write; with up to 16 it made
     * no difference that could be measured.
     */
    public AshlarClientBuilder gather(boolean together) {
        gather = together;
        return this;
    }

    /** A client, to be closed. Asks nobody yet. */
    public AshlarClient build() {
        Connection given =
                connection.orElseGet(() -> new Connection(Endpoints.parse(endpoints), token, trust, timeout));
        Connection scoped = keyspace.map(given::in).orElse(given);
        Connection made = tokenFile.map(TokenFile::open).map(scoped::with).orElse(scoped);
        ApiClient api = brief ? ApiClient.brief(made) : patient ? ApiClient.patient(made) : ApiClient.impatient(made);
        return new AshlarClient(new Sender(made, api, toLeaders, gather));
    }
}
