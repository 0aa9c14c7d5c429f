package dev.ashlar.acceptance.dashboard;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The dashboard of a coordinator in a real browser, with a small cluster. Screenshots are in {@code target/dashboard}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class Dashboard {
    private static final Path PICTURES = Path.of("target", "dashboard");
    static final int ESCAPE = 27;
    static final int ENTER = 13;
    static final int WIDE = 1200;
    static final int PHONE = 390;

    final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    Browser browser;
    LocalCluster cluster;
    String page;

    /** The cluster behind the page. Called once, if there is a browser. */
    abstract LocalCluster cluster() throws IOException, InterruptedException;

    @BeforeAll
    void start() throws IOException, InterruptedException {
        browser = Browser.open().orElse(null);
        if (browser == null) {
            System.err.println("SKIPPED " + getClass().getSimpleName()
                    + ": no browser (set CHROMIUM, or apt-get install chromium)");
            Assumptions.abort("no browser");
        }
        cluster = cluster();
        page = cluster.coordinators().getFirst().ports().url() + "/";
    }

    @AfterAll
    void stop() throws IOException {
        if (browser != null) {
            browser.close();
        }
        http.close();
    }

    @AfterEach
    void thePageHadNoFaults() {
        assertThat(browser.faults()).isEmpty();
    }

    void picture(String name, int width, boolean dark) throws IOException {
        browser.picture(PICTURES.resolve(name + ".png"), width, dark);
        assertThat(browser.eval("document.documentElement.scrollWidth").asInt())
                .as(name + " does not scroll sideways")
                .isLessThanOrEqualTo(width);
    }

    /** The texts of all elements that match a selector. */
    List<String> texts(String selector) {
        return strings("[...document.querySelectorAll(" + Browser.quoted(selector) + ")].map(e => e.textContent)");
    }

    /** The addresses with this part that the page has requested. */
    List<String> requests(String part) {
        return strings("performance.getEntriesByType('resource').map(e => e.name).filter(name => name.includes("
                + Browser.quoted(part) + "))");
    }

    List<String> strings(String expression) {
        List<String> found = new ArrayList<>();
        browser.eval(expression).forEach(text -> found.add(text.asText()));
        return found;
    }

    /** Has the page receive another answer about the cluster: {@code change} is JavaScript that changes {@code view}. */
    void changeCluster(String change) {
        browser.eval("window.real ??= fetch; window.fetch = async (path, options) => {"
                + " const answer = await real(path, options);"
                + " if (!path.startsWith('/v1/cluster')) return answer;"
                + " const view = await answer.json(); " + change + "; return Response.json(view); }; 0");
    }

    /** Runs steps while the page gives up its changes ten times as fast, so that they need not wait for that. */
    void withShortDeadlines(Runnable steps) {
        browser.eval("window.realTimeout = setTimeout.bind(window);"
                + " window.setTimeout = (task, ms) => realTimeout(task, ms >= 5000 ? ms / 10 : ms); 0");
        steps.run();
        browser.eval("window.setTimeout = realTimeout; 0");
    }

    /** A second browser, of another person. The caller closes it. */
    static Browser secondBrowser() throws IOException {
        return Browser.open().orElseThrow();
    }

    Http store() {
        return new Http(cluster.stores().getFirst().ports().url(), "");
    }

    /** Chooses a file for the import. Its lines are made by a JavaScript function of their index. */
    void choose(String name, String line, int lines) {
        browser.awaitTrue("!!document.getElementById('file')");
        browser.eval("(input => { const chosen = new DataTransfer();"
                + " chosen.items.add(new File(Array.from({length: " + lines + "}, (_, i) => (" + line + ")(i)), "
                + Browser.quoted(name) + ")); input.files = chosen.files;"
                + " input.dispatchEvent(new Event('change')); })(document.getElementById('file'))");
    }

    void put(String key, String value) throws Exception {
        put(key, value, "text/plain");
    }

    void put(String key, String value, String type) throws Exception {
        put(key, value, type, "");
    }

    void put(String key, String value, String type, String query) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(uri(key) + query))
                .header("Content-Type", type)
                .PUT(BodyPublishers.ofString(value))
                .build();
        assertThat(http.send(request, BodyHandlers.ofString()).statusCode()).isBetween(200, 201);
    }

    void post(String path, String body, String type) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(cluster.stores().getFirst().ports().url() + path))
                .header("Content-Type", type)
                .POST(BodyPublishers.ofString(body))
                .build();
        assertThat(http.send(request, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
    }

    String stored(String key) throws Exception {
        return get(key).body();
    }

    long leftMs(String key) throws Exception {
        return get(key).headers().firstValueAsLong("Ashlar-Expires-In-Ms").orElseThrow();
    }

    /** Reads a key directly from a store, without the dashboard. */
    HttpResponse<String> get(String key) throws Exception {
        return http.send(HttpRequest.newBuilder(uri(key)).build(), BodyHandlers.ofString());
    }

    URI uri(String key) {
        return URI.create(cluster.stores().getFirst().ports().url() + "/v1/kv/" + encoded(key));
    }

    static String encoded(String text) {
        return java.net.URLEncoder.encode(text, java.nio.charset.StandardCharsets.UTF_8)
                .replace("+", "%20");
    }
}
