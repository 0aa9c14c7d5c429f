package dev.ashlar.acceptance.dashboard;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.FreePorts;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.acceptance.etcd.Guide;
import dev.ashlar.acceptance.etcd.Secrets;
import dev.ashlar.launch.LocalProcess;
import dev.ashlar.launch.Ports;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The section "People" of docs/operations/security.md, with a real OIDC provider, oauth2-proxy and a browser. The
 * people are defined in {@code src/test/js/provider.mjs}. The proxy is the one in {@code OAUTH2_PROXY}, which may be
 * older than the guide's image.
 */
@Tag("programs")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PeopleGuideTest {
    private static final String GUIDE = "docs/operations/security.md";
    private static final String CLIENT_SECRET = "secret-of-the-test";
    private static final String TEAM = "/v1/keyspaces/team-a";

    private final Ports ports = FreePorts.take();
    private final String issuer = "http://127.0.0.1:" + ports.http();
    private final String proxy = "http://127.0.0.1:" + ports.peer();
    private final String cleaningProxy = "http://127.0.0.1:" + ports.management();
    private final List<AutoCloseable> started = new ArrayList<>();
    private Path directory;
    private LocalProcess provider;
    private LocalCluster cluster;
    private Browser browser;
    private Http admin;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        directory = folder;
        Guide.program("OAUTH2_PROXY");
        provider = launch(
                "provider",
                List.of(
                        "node",
                        "src/test/js/provider.mjs",
                        Guide.program("OIDC_PROVIDER"),
                        Integer.toString(ports.http()),
                        CLIENT_SECRET,
                        proxy + "/oauth2/callback",
                        cleaningProxy + "/oauth2/callback"),
                issuer + "/.well-known/openid-configuration");
        Secrets secrets = Secrets.make(directory.resolve("secret"));
        cluster = LocalCluster.start("people-guide", new ClusterSize(1, 1, 1), settings(secrets.withTokens()));
        started.add(cluster);
        admin = new Http(store(), secrets.tokens().get("root"));
        admin.send("PUT", TEAM, "").is(200);
        startProxy(proxy, UnaryOperator.identity());
        browser = Browser.open().orElseThrow();
        started.add(browser);
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable program : started.reversed()) {
            program.close();
        }
    }

    @Test
    void aPersonInAGroupEditsAKeyWithoutEnteringAToken() {
        admin.send("PUT", TEAM + "/kv/greeting", "hello").is(201);
        admin.send("PUT", "/v1/kv/other", "not for team-a").is(201);

        logIn("ana", proxy);
        browser.awaitText("All keys of team-a");
        browser.click("greeting");
        browser.click("Edit");
        browser.type("text", "moin");
        browser.click("Save");
        browser.awaitText("Saved.");

        assertThat(stored("greeting")).isEqualTo("moin");
        assertThat(status("/v1/kv/other")).isEqualTo(403);
        assertThat(asksForToken()).isFalse();
        browser.click("Events");
        browser.awaitTrue("!!document.querySelector('main table tr td')");
    }

    @Test
    void aPersonWith200GroupsUsesTheDashboardAndTheCommandLine() throws Exception {
        AshlarCli.run(store(), "--token-command", tokenCommand("max"), "-k", "team-a", "put", "many", "1")
                .ends(0);
        assertThat(Files.size(tokenFile("max"))).isGreaterThan(10_000);

        logIn("max", proxy);
        edit("many", "2");
        browser.click("Save");

        browser.awaitText("Saved.");
        assertThat(stored("many")).isEqualTo("2");
    }

    @Test
    void aKeyWithALeadingSlashIsNeverTakenForAnotherKey() throws IOException {
        admin.send("PUT", TEAM + "/kv/%2Fapp%2Furl", "with slash").is(201);
        admin.send("PUT", TEAM + "/kv/app/url", "without slash").is(201);
        startProxy(cleaningProxy, config -> config.replace("proxyRawPath: true", "proxyRawPath: false"));

        logIn("ana", proxy);
        edit("%2Fapp%2Furl", "edited");
        browser.click("Save");
        browser.awaitText("Saved.");
        logIn("ana", cleaningProxy);
        browser.load(cleaningProxy + "/?keyspace=team-a#/key/%2Fapp%2Furl");

        browser.awaitText("A proxy redirected this request");
        assertThat(stored("%2Fapp%2Furl")).isEqualTo("edited");
        assertThat(stored("app/url")).isEqualTo("without slash");
    }

    @Test
    void aPersonWithoutALineIsToldSo() {
        logIn("bob", proxy);

        browser.awaitText("No access:");
        browser.awaitText("1 group in its claim 'groups', such as 'sales'");
        assertThat(status("/v1/cluster")).isEqualTo(403);
        assertThat(status(TEAM + "/kv")).isEqualTo(403);
        assertThat(asksForToken()).isFalse();
    }

    /** oauth2-proxy refuses such an address itself, unless it is told not to. */
    @Test
    void anUnverifiedAddressIsRefusedByAshlar() throws Exception {
        String command = tokenCommand("eve");

        String said = AshlarCli.run(store(), "--token-command", command, "-k", "team-a", "put", "eve", "1")
                .ends(3);

        assertThat(said).contains("forbidden", "has not verified").doesNotContain(Files.readString(tokenFile("eve")));
        admin.send("GET", TEAM + "/kv/eve", "").is(404);
    }

    /** Another port is the same site, so the browser sends the cookie in spite of {@code SameSite}. */
    @Test
    void aForeignPageCannotWriteWithTheCookie() {
        String post = "fetch('" + proxy + TEAM + "/batch', {method: 'POST', mode: 'no-cors', credentials: 'include',"
                + " body: JSON.stringify({items: [{op: 'put', key: '%s', text: '1'}]})}).then(response => response.status)";
        logIn("ana", proxy);
        browser.awaitText("All keys of team-a");
        assertThat(browser.eval(post.formatted("own")).asInt()).isEqualTo(200);

        browser.load(issuer + "/done");
        browser.awaitText("Done");
        browser.eval(post.formatted("foreign"));

        awaitProxyLog("ana@example.com .* POST .*/batch.* 403 ");
        assertThat(stored("own")).isEqualTo("1");
        admin.send("GET", TEAM + "/kv/foreign", "").is(404);
    }

    @Test
    void anExpiredSessionKeepsAnUnsavedEdit() {
        admin.send("PUT", TEAM + "/kv/draft", "old").is(201);
        logIn("ana", proxy);
        edit("draft", "new");

        browser.deleteCookie("_oauth2_proxy", proxy);
        browser.awaitText("Your session has expired");
        assertThat(asksForToken()).isFalse();
        browser.clickAsUser("#expired a");
        browser.awaitTrue("document.getElementById('expired').hidden");
        browser.click("Save");

        browser.awaitText("Saved.");
        assertThat(stored("draft")).isEqualTo("new");
    }

    @Test
    void aWatchAndALockOutliveTheirTokens() throws Exception {
        String refreshToken = AshlarCli.runInShell(Map.of(), redemption("tim") + " | jq -j .refresh_token")
                .ends(0);
        String refresh =
                "curl -sSf " + issuer + "/token -d 'client_id=ashlar-cli&grant_type=refresh_token&refresh_token="
                        + refreshToken + "' | jq -j .id_token";
        Path watched = directory.resolve("watched");
        Path end = directory.resolve("end");
        Process watch = startCli("watch", refresh, watched, "watch", "tick/");
        Process lock = startCli(
                "lock",
                refresh,
                directory.resolve("locked"),
                "lock",
                "job",
                "--ttl",
                "30s",
                "--",
                "sh",
                "-c",
                "until [ -e " + end + " ]; do sleep 0.2; done");
        AtomicInteger ticks = new AtomicInteger();
        cluster.await("the watch to open", () -> {
            admin.send("PUT", TEAM + "/kv/tick/open", "");
            return count(watched, "tick/open") > 0;
        });

        cluster.await("both commands to renew their tokens", () -> {
            admin.send("PUT", TEAM + "/kv/tick/" + ticks.incrementAndGet(), "").is(201);
            return count(directory.resolve("runs-of-watch"), "run") > 1
                    && count(directory.resolve("runs-of-lock"), "run") > 1;
        });
        admin.send("PUT", TEAM + "/kv/tick/last", "").is(201);
        Files.createFile(end);

        cluster.await("the last event", () -> count(watched, "tick/last") > 0 || !watch.isAlive());
        assertThat(Pattern.compile("tick/(\\d+|last)")
                        .matcher(Files.readString(watched))
                        .results()
                        .map(key -> key.group(1)))
                .containsExactlyElementsOf(Stream.concat(
                                IntStream.rangeClosed(1, ticks.get()).mapToObj(Integer::toString), Stream.of("last"))
                        .toList());
        assertThat(lock.waitFor())
                .as(Files.readString(directory.resolve("locked")))
                .isZero();
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void issuedTokensOutlastTheProvider() throws Exception {
        String command = tokenCommand("ana");
        AshlarCli.runInShell(
                        Map.of("ASHLAR_ENDPOINT", store(), "ASHLAR_TOKEN_COMMAND", "cat > /dev/null; " + command),
                        "printf piped | ashlar -k team-a put cli -")
                .ends(0);
        String unused = tokenCommand("ana", "unused");
        AshlarCli.runInShell(Map.of(), unused).ends(0);
        logIn("ana", proxy);
        long refreshes = refreshes();
        cluster.await("the proxy to refresh the session", () -> refreshes() > refreshes);

        provider.kill();

        for (String token : List.of(command, unused)) {
            assertThat(AshlarCli.run(store(), "--token-command", token, "-k", "team-a", "get", "cli")
                            .ends(0))
                    .isEqualTo("piped");
        }
        awaitProxyLog("Unable to refresh session");
        edit("cli", "without the provider");
        browser.click("Save");
        browser.awaitText("Saved.");
        assertThat(stored("cli")).isEqualTo("without the provider");
    }

    private Settings settings(Settings tokens) throws IOException {
        Path access = Files.writeString(directory.resolve("access"), "group:team-a write@team-a\n");
        Properties guide = new Properties();
        guide.load(new StringReader(local(Guide.block(GUIDE, "ASHLAR_OIDC_ISSUER="))));
        return new Settings() {
            @Override
            public void apply(String name, Map<String, String> environment) {
                tokens.apply(name, environment);
                environment.put("ASHLAR_AUTH_ACCESS_FILE", access.toString());
                guide.stringPropertyNames().forEach(setting -> environment.put(setting, guide.getProperty(setting)));
            }

            @Override
            public String token() {
                return tokens.token();
            }
        };
    }

    private String local(String text) {
        return text.replace("https://login.example.com", issuer);
    }

    /** Starts oauth2-proxy with the guide's file and options, but without TLS and with frequent refreshes. */
    private void startProxy(String url, UnaryOperator<String> change) throws IOException {
        String port = url.substring(url.lastIndexOf(':') + 1);
        Path config = Files.writeString(
                directory.resolve(port + ".yaml"),
                change.apply(local(Guide.block(GUIDE, "server:")))
                        .replace("0.0.0.0:4180", "127.0.0.1:" + port)
                        .replace(
                                "http://coordinator.ashlar.svc:8080",
                                cluster.coordinators().getFirst().ports().url()));
        List<String> command = new ArrayList<>(List.of(Guide.program("OAUTH2_PROXY"), "--cookie-secure=false"));
        Pattern.compile("- (--\\S+)")
                .matcher(Guide.block(GUIDE, "# deployment.yaml"))
                .results()
                .map(option -> option.group(1)
                        .replace("/config/config.yaml", config.toString())
                        .replace("https://ashlar.example.com", url)
                        .replace("--cookie-refresh=1m", "--cookie-refresh=3s"))
                .forEach(command::add);
        launch("proxy-" + port, command, url + "/ping");
    }

    private LocalProcess launch(String name, List<String> command, String probe) throws IOException {
        Path log = log(name);
        Files.createDirectories(log.getParent());
        Files.deleteIfExists(log);
        LocalProcess process = new LocalProcess(
                name,
                command,
                Map.of("CLIENT_SECRET", CLIENT_SECRET, "OAUTH2_PROXY_COOKIE_SECRET", "c".repeat(32)),
                log);
        process.start();
        started.add(process);
        Awaitility.await(name)
                .atMost(LocalCluster.WAIT_MAX)
                .failFast(() ->
                        assertThat(process.isAlive()).as(process.logTail()).isTrue())
                .ignoreExceptions()
                .until(() -> new Http(probe, "").send("GET", "", "").status() == 200);
        return process;
    }

    /** Starts {@code ashlar}. The file {@code runs-of-NAME} gets a line whenever its token command runs. */
    private Process startCli(String name, String tokenCommand, Path output, Object... arguments) throws IOException {
        Path runs = Files.createFile(directory.resolve("runs-of-" + name));
        Process process = AshlarCli.start(
                Map.of(
                        "ASHLAR_ENDPOINT",
                        store(),
                        "ASHLAR_KEYSPACE",
                        "team-a",
                        "ASHLAR_TOKEN_COMMAND",
                        "echo run >> " + runs + "; " + tokenCommand),
                output,
                arguments);
        started.add(process::destroy);
        return process;
    }

    private void logIn(String person, String url) {
        signIn(person, url + "/");
        browser.awaitTrue("!!document.getElementById('health')");
    }

    /** Opens a page that leads to the provider, and passes its login and consent. */
    private void signIn(String person, String url) {
        browser.load("about:blank");
        browser.clearCookies();
        browser.load(url);
        browser.awaitTrue("!!document.forms[0]?.login");
        browser.eval("document.forms[0].login.value = '" + person + "'; document.forms[0].password.value = 'any'");
        browser.click("Sign-in");
        browser.click("Continue");
    }

    private String tokenCommand(String person) throws NoSuchAlgorithmException {
        return tokenCommand(person, person);
    }

    /** Returns a command that caches the ID token of a new login, and prints it. */
    private String tokenCommand(String person, String cache) throws NoSuchAlgorithmException {
        return "[ -s %1$s ] || %2$s | jq -j .id_token > %1$s; cat %1$s".formatted(tokenFile(cache), redemption(person));
    }

    /** Logs in as kubelogin does, by a code with PKCE. Returns the command that redeems the code for tokens. */
    private String redemption(String person) throws NoSuchAlgorithmException {
        String verifier = "v".repeat(43);
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(verifier.getBytes(StandardCharsets.US_ASCII));
        String client = "client_id=ashlar-cli&redirect_uri=" + issuer + "/done";
        signIn(
                person,
                issuer + "/auth?" + client + "&response_type=code&scope=openid+email+groups&code_challenge_method=S256"
                        + "&code_challenge="
                        + Base64.getUrlEncoder().withoutPadding().encodeToString(digest));
        browser.awaitText("Done");
        String code =
                browser.eval("new URLSearchParams(location.search).get('code')").asText();
        return "curl -sSf %s/token -d '%s&grant_type=authorization_code&code=%s&code_verifier=%s'"
                .formatted(issuer, client, code, verifier);
    }

    private Path tokenFile(String name) {
        return directory.resolve(name + ".token");
    }

    private void edit(String key, String text) {
        browser.load(proxy + "/?keyspace=team-a#/key/" + key);
        browser.click("Edit");
        browser.type("text", text);
    }

    private int status(String path) {
        return browser.eval("fetch('" + path + "').then(response => response.status)")
                .asInt();
    }

    private boolean asksForToken() {
        return browser.eval("!document.getElementById('login').hidden").asBoolean();
    }

    private String stored(String key) {
        return admin.send("GET", TEAM + "/kv/" + key, "").is(200).body();
    }

    private String store() {
        return cluster.stores().getFirst().ports().url();
    }

    private long refreshes() {
        return count(provider.log(), "granted refresh_token");
    }

    private void awaitProxyLog(String pattern) {
        Path log = log("proxy-" + ports.peer());
        cluster.await(pattern + " in " + log, () -> count(log, pattern) > 0);
    }

    private static Path log(String program) {
        return Path.of("target/acceptance-logs/people-guide-" + program + ".txt");
    }

    private static long count(Path log, String pattern) {
        try {
            return Pattern.compile(pattern)
                    .matcher(Files.readString(log))
                    .results()
                    .count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
