package dev.ashlar.cli;

import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

import dev.ashlar.cli.context.Context;
import dev.ashlar.cli.context.Contexts;
import dev.ashlar.cli.output.ClusterJson;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.client.AshlarClient;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Connection;
import dev.ashlar.client.http.Endpoints;
import dev.ashlar.client.http.EventStream;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.SharedHttp;
import dev.ashlar.client.http.Tls;
import dev.ashlar.client.http.TokenFile;
import dev.ashlar.client.http.TokenSource;
import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.cluster.CoordinatorInfo;
import dev.ashlar.common.query.Durations;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** One invocation of the command line: its global options, and the clients through which it reaches the cluster. */
public final class Session implements AutoCloseable {
    private static final String DEFAULT_ENDPOINT = "http://127.0.0.1:8080";
    private static final String DEFAULT_COORDINATOR = "http://127.0.0.1:8180";
    private static final long TIMEOUT_MS_MIN = 1_000;
    private static final long TIMEOUT_MS_MAX = 600_000;

    private final Terminal terminal;
    private final Given given;
    private final OutputFormat output;
    private final long timeoutMs;
    private final Optional<String> keyspace;
    /**
     * The selected context: a cluster's connection settings from the user's configuration file. Loaded lazily, so that
     * {@code ashlar context} can still run to replace an invalid selection.
     */
    private Context context;

    /** The value of a command's {@code --coordinator}; empty without that option. */
    private List<URI> namedCoordinators = List.of();

    /** Null until a token file or command has given a token. All clients of the invocation share that token. */
    private TokenSource tokens;

    /** The HTTP client that the clients of this invocation share. Null until a command needs one. */
    private HttpClient http;

    /** Reads the global options. If {@code usesKeyspace} is false, passing {@code --keyspace} is a usage error. */
    Session(Terminal terminal, Given given, boolean usesKeyspace) {
        if (given.has("--keyspace") && !usesKeyspace) {
            throw new CliException(
                    ExitCode.USAGE, "this command is not about one keyspace: leave --keyspace out. Nothing was sent");
        }
        // An empty --keyspace, as from an unset shell variable, is an invalid name and does not mean "default".
        this.keyspace = given.has("--keyspace")
                ? Optional.of(given.text("--keyspace"))
                : Optional.of(terminal.variable("ASHLAR_KEYSPACE", "")).filter(name -> usesKeyspace && !name.isEmpty());
        this.terminal = terminal;
        this.given = given;
        this.output = format(given.text("--output"));
        this.timeoutMs = timeout(given.text("--timeout"));
    }

    /**
     * Returns the selected context (a cluster's saved connection settings), or {@link Context#NONE} if an endpoint was
     * given explicitly: that endpoint must not receive another cluster's token.
     */
    private Context context() {
        if (context == null) {
            if (given.has("--endpoint") && given.has("--context")) {
                throw new CliException(ExitCode.USAGE, "--endpoint and --context exclude each other; nothing was sent");
            }
            if (given.has("--context") && given.text("--context").isEmpty()) {
                // An unset shell variable must not select the default cluster.
                throw new CliException(ExitCode.USAGE, "--context is empty; nothing was sent");
            }
            boolean named = given.has("--endpoint")
                    || !terminal.variable("ASHLAR_ENDPOINT", "").isEmpty();
            String name = given.text("--context", named ? "" : terminal.variable("ASHLAR_CONTEXT", ""));
            context = named && name.isEmpty()
                    ? Context.NONE
                    : Contexts.of(terminal).get(name);
            if (!context.equals(Context.NONE) && context.endpoint().isEmpty()) {
                throw new CliException(
                        ExitCode.USAGE,
                        "the context has no endpoint, so nothing was sent. Save it with `ashlar context NAME -e URL`");
            }
        }
        return context;
    }

    /** The options that every command has. */
    public static Syntax syntax() {
        return new Syntax("", "")
                .option(
                        "-e, --endpoint",
                        "URL[,URL...]",
                        "Addresses of the stores; the next one is tried when one cannot be reached. Default: ASHLAR_ENDPOINT or "
                                + DEFAULT_ENDPOINT + ".")
                .option("-o, --output", "table|json", "Output format.")
                .otherwise("table")
                .option(
                        "-k, --keyspace",
                        "NAME",
                        "The keyspace of a command for keys, or of migrate. Default: ASHLAR_KEYSPACE, or the keys of /v1/kv.")
                .option("--context", "NAME", "Use a cluster that was saved with `ashlar context`.")
                .option(
                        "--token-file",
                        "FILE",
                        "File with the bearer token. Default: ASHLAR_TOKEN_FILE, or the token in ASHLAR_TOKEN.")
                .option(
                        "--token-command",
                        "COMMAND",
                        "Shell command that prints the bearer token, or an ExecCredential as for kubectl. Default: ASHLAR_TOKEN_COMMAND.")
                .option(
                        "--cacert",
                        "FILE",
                        "CA certificate (PEM) to trust for https. Default: ASHLAR_CA_FILE, or the system's CAs.")
                .option("--timeout", "TIME", "How long to retry, 1s to 10m; a bare number is seconds. Default: 15s.")
                .otherwise("15s")
                .flag("-h, --help", "Show the help of a command.")
                .flag("-V, --version", "Print the version.");
    }

    public Terminal terminal() {
        return terminal;
    }

    public OutputFormat output() {
        return output;
    }

    /** The parsed values of the global options. */
    public Given given() {
        return given;
    }

    /** The keyspace from {@code --keyspace} or {@code ASHLAR_KEYSPACE}, if any. */
    public Optional<String> namedKeyspace() {
        return keyspace;
    }

    /** The name of the selected keyspace, or {@code default} if none is selected. */
    public String keyspace() {
        return keyspace.orElse("default");
    }

    /** Base URLs of the servers that the command connects to, as set with {@code --endpoint}, for example. */
    public List<URI> endpoints() {
        return Endpoints.parse(setting("--endpoint", context().endpoint(), "ASHLAR_ENDPOINT", DEFAULT_ENDPOINT));
    }

    /** Returns the bearer token for API requests, or an empty string if none is configured. */
    public String secret() {
        return tokens().map(TokenSource::current)
                .orElseGet(() -> credential().map(Credential::value).orElse(""));
    }

    /** Reads the token file or runs the token command, once. Empty for a fixed token, and without a token. */
    private synchronized Optional<TokenSource> tokens() {
        if (tokens == null) {
            credential()
                    .ifPresent(source -> tokens = switch (source.kind()) {
                        case TOKEN -> null;
                        case FILE -> TokenFile.open(Path.of(source.value()));
                        case COMMAND ->
                            new TokenCommand(source.value(), timeoutMs(TokenCommand.TIMEOUT_MS), terminal.err());
                    });
        }
        return Optional.ofNullable(tokens);
    }

    /**
     * Selects the source of the token. Options go before the context, and the context before variables. A context and
     * the variables give their token only to their own cluster.
     */
    private Optional<Credential> credential() {
        return Credential.ofOptions(given)
                .or(() -> isAtContext() ? Credential.of(context(), terminal) : Optional.empty())
                .or(() -> isAtVariables() ? Credential.ofVariables(terminal) : Optional.empty());
    }

    /** False if {@code --coordinator} leads away from a context that is merely the default. */
    private boolean isAtContext() {
        return given.has("--context")
                || urls(context().endpoint(), context().coordinator()).containsAll(namedCoordinators);
    }

    /** False if an option leads away from the cluster that {@code ASHLAR_ENDPOINT} or {@code ASHLAR_CONTEXT} names. */
    private boolean isAtVariables() {
        String endpoint = terminal.variable("ASHLAR_ENDPOINT", "");
        String name = terminal.variable("ASHLAR_CONTEXT", "");
        if (endpoint.isEmpty()) {
            return name.isEmpty()
                    || (!given.has("--endpoint")
                            && given.text("--context", name).equals(name)
                            && isAtContext());
        }
        List<URI> own = urls(endpoint, terminal.variable("ASHLAR_COORDINATOR", ""));
        return own.containsAll(endpoints()) && own.containsAll(namedCoordinators);
    }

    private static List<URI> urls(String... lists) {
        return Stream.of(lists)
                .filter(list -> !list.isEmpty())
                .flatMap(list -> Endpoints.parse(list).stream())
                .toList();
    }

    /** Whether the command has sent no token, because the token that is set belongs to other addresses. */
    boolean withholdsToken() {
        return credential().isEmpty()
                && (Credential.of(context(), terminal).isPresent()
                        || Credential.ofVariables(terminal).isPresent());
    }

    /** Whether the user has selected a cluster, in place of the one that {@code ashlar dev} starts. */
    boolean namesCluster() {
        return !setting("--endpoint", context == null ? "" : context.endpoint(), "ASHLAR_ENDPOINT", "")
                .isEmpty();
    }

    /** Creates a Java client for the stores. It skips leader discovery, which does not pay off for a single call. */
    public AshlarClient client() {
        Connection connection = connection(endpoints());
        return AshlarClient.builder()
                .httpClient(http(connection))
                .connection(connection.withoutTrust())
                .toLeaders(false)
                .patient(false)
                .build();
    }

    /**
     * Creates a Java client. Its calls retry for up to {@code timeoutMs}, and do not fail early when no store is
     * reachable.
     */
    public AshlarClient client(long timeoutMs) {
        return AshlarClient.builder()
                .connection(connection(endpoints(), timeoutMs))
                .toLeaders(false)
                .build();
    }

    /** Creates a low-level client for raw calls to the stores' HTTP API. */
    public ApiClient stores() {
        return sharing(connection(endpoints()));
    }

    /** Creates a low-level client for specific servers, with the shorter of {@code timeoutMs} and {@code --timeout}. */
    public ApiClient servers(List<URI> servers, long timeoutMs) {
        return sharing(connection(servers, Math.min(timeoutMs, timeoutMs())));
    }

    private ApiClient sharing(Connection connection) {
        return ApiClient.sharing(new SharedHttp(connection, Optional.of(http(connection))), connection, false);
    }

    private synchronized HttpClient http(Connection connection) {
        if (http == null) {
            http = connection.newHttp();
        }
        return http;
    }

    /** Closes the shared connections. A JVM that exits would otherwise wait 0.3 s for the thread that polls them. */
    @Override
    public synchronized void close() {
        if (http != null) {
            http.shutdownNow();
        }
    }

    /** Creates a low-level client for the stores with connections of its own. Closing it aborts the calls in flight. */
    public ApiClient busyStores() {
        return busyStores(timeoutMs);
    }

    /** Creates a client for many concurrent calls, with {@code callTimeoutMs} in place of {@code --timeout}. */
    public ApiClient busyStores(long callTimeoutMs) {
        return ApiClient.impatient(connection(endpoints(), callTimeoutMs));
    }

    /** Returns {@code --timeout} in milliseconds, or {@code defaultMs} if the user did not give that option. */
    public long timeoutMs(long defaultMs) {
        return given.has("--timeout") ? timeoutMs : defaultMs;
    }

    /** The value of {@code --timeout} in milliseconds: the time allowed for one API call, including its retries. */
    public long timeoutMs() {
        return timeoutMs;
    }

    /** Opens a stream of server-sent events. If the connected store fails, the stream resumes on another store. */
    public EventStream events(String path) {
        Connection connection = connection(endpoints());
        return new EventStream(
                new SharedHttp(connection, Optional.of(http(connection))), connection, path, connection.timeout());
    }

    /**
     * Creates a client for the selected cluster's coordinators.
     *
     * @param named the value of {@code --coordinator}, or null if that option is absent
     */
    public ApiClient coordinators(String named) throws InterruptedException {
        if (named != null) {
            namedCoordinators = Endpoints.parse(named);
            return coordinatorsAt(named);
        }
        String variable = terminal.variable("ASHLAR_COORDINATOR", "");
        if (!given.has("--endpoint") && !context().coordinator().isEmpty()) {
            return coordinatorsAt(context().coordinator());
        }
        if (!given.has("--endpoint") && context().endpoint().isEmpty()) {
            if (!variable.isEmpty()) {
                return coordinatorsAt(variable);
            }
            if (terminal.variable("ASHLAR_ENDPOINT", "").isEmpty()) {
                return coordinatorsAt(DEFAULT_COORDINATOR);
            }
        }
        ApiClient asked = stores();
        ClusterView cluster = cluster(asked);
        if (isOfCoordinator(cluster)) {
            return asked;
        }
        // The coordinator addresses that the store reported often work only inside the cluster, so connect to
        // ASHLAR_COORDINATOR instead if it belongs to the store's cluster. Do not fall back to the default address on
        // localhost: an unrelated process could be listening there, and would receive the user's bearer token.
        // The token of an option is for --endpoint alone, so it is not tried at ASHLAR_COORDINATOR either.
        boolean hasOwnToken =
                given.has("--endpoint") && Credential.ofOptions(given).isPresent();
        if (!variable.isEmpty() && context().endpoint().isEmpty() && !hasOwnToken) {
            ApiClient near = coordinatorsAt(variable);
            if (isOf(cluster, near)) {
                return near;
            }
        }
        return coordinatorsAt(addresses(cluster));
    }

    /**
     * Whether this response of {@code GET /v1/cluster} came from a coordinator rather than a store. That happens when
     * the user gives a coordinator's address as the endpoint.
     */
    private static boolean isOfCoordinator(ClusterView cluster) {
        return !cluster.source().isEmpty()
                && cluster.coordinators().stream()
                        .anyMatch(coordinator -> coordinator.name().equals(cluster.source()));
    }

    private String addresses(ClusterView cluster) {
        StringBuilder list = new StringBuilder();
        for (CoordinatorInfo coordinator : cluster.coordinators()) {
            if (!coordinator.httpAddress().isBlank()) {
                list.append(list.isEmpty() ? "" : ",")
                        .append(endpoints().getFirst().getScheme())
                        .append("://")
                        .append(coordinator.httpAddress());
            }
        }
        if (list.isEmpty()) {
            throw new CliException(
                    ExitCode.UNREACHABLE,
                    cluster.source() + " knows no coordinator now. Give their addresses with --coordinator.");
        }
        return list.toString();
    }

    private ApiClient coordinatorsAt(String list) {
        return sharing(connection(Endpoints.parse(list)));
    }

    private static ClusterView cluster(ApiClient servers) throws InterruptedException {
        return ClusterJson.view(JsonValue.of(servers.ask(Call.get("/v1/cluster"))));
    }

    /**
     * Asks the coordinators at {@code servers} for their cluster ID, and returns whether they belong to the cluster
     * that the user selected. False if the request fails.
     */
    private static boolean isOf(ClusterView cluster, ApiClient servers) throws InterruptedException {
        try {
            return cluster(servers).clusterId().equals(cluster.clusterId());
        } catch (AshlarException unanswered) {
            return false;
        }
    }

    /** The settings for reaching these servers: the token, the trusted CAs and the timeout. */
    public Connection connection(List<URI> endpoints) {
        return connection(endpoints, timeoutMs());
    }

    private Connection connection(List<URI> endpoints, long timeoutMs) {
        if (given.has("--cacert")
                && endpoints.stream().noneMatch(url -> url.getScheme().equals("https"))) {
            throw new CliException(
                    ExitCode.USAGE, "--cacert needs an address that begins with https://; nothing was sent");
        }
        String token = secret();
        Connection fixed = new Connection(
                endpoints,
                token.isEmpty() ? Optional.empty() : Optional.of(token),
                trust(),
                Duration.ofMillis(timeoutMs),
                keyspace);
        return tokens().map(fixed::with).orElse(fixed);
    }

    /** The file with the CAs to trust; empty for those of the system. */
    public String caFile() {
        return setting("--cacert", context().authority(), "ASHLAR_CA_FILE", "");
    }

    private Optional<SSLContext> trust() {
        String named = caFile();
        return named.isEmpty() ? Optional.empty() : Optional.of(Tls.trusting(named));
    }

    private String setting(String option, String saved, String variable, String otherwise) {
        String value = given.text(option, saved);
        return value.isEmpty() && !given.has(option) ? terminal.variable(variable, otherwise) : value;
    }

    private static OutputFormat format(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "table" -> OutputFormat.table;
            case "json" -> OutputFormat.json;
            default -> throw new CliException(ExitCode.USAGE, "--output takes table or json, not '" + name + "'");
        };
    }

    private static long timeout(String text) {
        return Durations.parseMs("--timeout", text.matches("\\d+") ? text + "s" : text, TIMEOUT_MS_MIN, TIMEOUT_MS_MAX);
    }
}
