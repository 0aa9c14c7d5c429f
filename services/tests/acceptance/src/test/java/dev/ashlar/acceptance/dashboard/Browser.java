package dev.ashlar.acceptance.dashboard;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.awaitility.Awaitility;

import dev.ashlar.common.disk.FileTree;

/**
 * A headless Chromium with one page, controlled through a pipe by the DevTools protocol: JSON messages that end with a
 * zero byte. It can connect only to 127.0.0.1.
 */
final class Browser implements AutoCloseable {
    /** The executable: the variable {@code CHROMIUM}, or {@code chromium} on the PATH. */
    private static final String PROGRAM = System.getenv().getOrDefault("CHROMIUM", "chromium");

    private static final Duration WAIT_MAX = Duration.ofSeconds(60);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Process process;
    private final Path profile;
    private final OutputStream commands;
    private final Map<Integer, CompletableFuture<JsonNode>> waiting = new ConcurrentHashMap<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private String session = "";
    private int last;

    private Browser(Process process, Path profile) {
        this.process = process;
        this.profile = profile;
        this.commands = process.getOutputStream();
        Thread.ofVirtual().start(this::listen);
    }

    /** Opens an empty page; the result is empty when this machine has no browser. */
    static Optional<Browser> open() throws IOException {
        try {
            new ProcessBuilder(PROGRAM, "--version").start().destroy();
        } catch (IOException missing) {
            return Optional.empty();
        }
        Path profile = Files.createTempDirectory("browser");
        // Chromium reads commands from descriptor 3, and answers on 4.
        Process process = new ProcessBuilder(
                        "bash",
                        "-c",
                        "exec 3<&0 4>&1 </dev/null >/dev/null; exec \"$@\"",
                        "browser",
                        PROGRAM,
                        "--headless=new",
                        "--remote-debugging-pipe",
                        "--no-sandbox",
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-sync",
                        "--no-first-run",
                        "--host-resolver-rules=MAP * ~NOTFOUND , EXCLUDE 127.0.0.1",
                        "--user-data-dir=" + profile,
                        "about:blank")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        Browser browser = new Browser(process, profile);
        String target = browser.send("Target.createTarget", Map.of("url", "about:blank"))
                .path("targetId")
                .asText();
        browser.session = browser.send("Target.attachToTarget", Map.of("targetId", target, "flatten", true))
                .path("sessionId")
                .asText();
        browser.send("Page.enable", Map.of());
        browser.send("Runtime.enable", Map.of());
        browser.send("Log.enable", Map.of());
        return Optional.of(browser);
    }

    /** Loads a page, even if only the part after {@code #} has changed. */
    void load(String url) {
        send("Page.navigate", Map.of("url", "about:blank"));
        send("Page.navigate", Map.of("url", url));
    }

    /** Evaluates a JavaScript expression in the page. */
    JsonNode eval(String expression) {
        JsonNode answer =
                send("Runtime.evaluate", Map.of("expression", expression, "returnByValue", true, "awaitPromise", true));
        if (answer.has("exceptionDetails")) {
            throw new IllegalStateException(expression + ": " + answer.path("exceptionDetails"));
        }
        return answer.path("result").path("value");
    }

    /** Waits until the page shows a text. */
    void awaitText(String text) {
        awaitTrue("document.body.innerText.includes(" + quoted(text) + ")");
    }

    void awaitTrue(String expression) {
        try {
            Awaitility.await(expression)
                    .atMost(WAIT_MAX)
                    .pollInterval(Duration.ofMillis(100))
                    .ignoreExceptions()
                    .until(() -> eval(expression).asBoolean());
        } catch (org.awaitility.core.ConditionTimeoutException late) {
            throw new AssertionError(
                    "waited for " + expression + "; the page shows:\n"
                            + eval("document.body.innerText").asText() + "\n" + faults,
                    late);
        }
    }

    /** Clicks the button or link with this text as soon as it exists. */
    void click(String text) {
        String found =
                "[...document.querySelectorAll('button, a')].find(e => e.checkVisibility() && e.textContent.trim() === "
                        + quoted(text) + ")";
        awaitTrue("!!" + found);
        eval(found + ".click()");
    }

    /** Clicks with the user's permission to open a tab, and then returns to this page. */
    void clickAsUser(String selector) {
        send("Emulation.setFocusEmulationEnabled", Map.of("enabled", true));
        String click = "document.querySelector(" + quoted(selector) + ").click()";
        send("Runtime.evaluate", Map.of("expression", click, "userGesture", true));
        send("Page.bringToFront", Map.of());
    }

    void deleteCookie(String name, String url) {
        send("Network.deleteCookies", Map.of("name", name, "url", url));
    }

    void clearCookies() {
        send("Network.clearBrowserCookies", Map.of());
    }

    /** Replaces the text of a field by typing. */
    void type(String id, String text) {
        String field = "document.getElementById(" + quoted(id) + ")";
        awaitTrue("!!" + field);
        eval(field + ".focus(), " + field + ".select()");
        send("Input.insertText", Map.of("text", text));
    }

    /** Presses a key, named as in {@code KeyboardEvent.key}. */
    void press(String key, int code) {
        String text = key.equals("Enter") ? "\r" : "";
        send(
                "Input.dispatchKeyEvent",
                Map.of("type", "keyDown", "key", key, "windowsVirtualKeyCode", code, "text", text));
        send("Input.dispatchKeyEvent", Map.of("type", "keyUp", "key", key, "windowsVirtualKeyCode", code));
    }

    /** Writes a screenshot of the page for a screen of this width. */
    void picture(Path file, int width, boolean dark) throws IOException {
        send(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", 900, "deviceScaleFactor", 1, "mobile", width < 600));
        send(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", dark ? "dark" : "light"))));
        String data = send("Page.captureScreenshot", Map.of("captureBeyondViewport", false))
                .path("data")
                .asText();
        Files.createDirectories(file.getParent());
        Files.write(file, Base64.getDecoder().decode(data));
    }

    /**
     * Loses the responses to the next requests with this method. The requests arrive, and the page waits until it gives
     * up, as on a connection that has gone silent.
     */
    void loseResponses(String method, int requests) {
        eval("""
                ((real, left) => { window.fetch = (path, options) => {
                  if (options.method !== %s || left-- <= 0) return real(path, options);
                  real(path, {...options, signal: null})
                    .then(() => { window.lostResponses = (window.lostResponses ?? 0) + 1; });
                  return new Promise((_, fail) => options.signal?.addEventListener('abort', fail));
                }; })(fetch, %d)""".formatted(quoted(method), requests));
    }

    /** Errors of all pages so far: exceptions, and violations of their Content-Security-Policy. */
    List<String> faults() {
        return faults;
    }

    @Override
    public void close() throws IOException {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
        FileTree.delete(profile);
    }

    static String quoted(String text) {
        return JSON.valueToTree(text).toString();
    }

    private JsonNode send(String method, Map<String, Object> parameters) {
        int id = ++last;
        CompletableFuture<JsonNode> answer = new CompletableFuture<>();
        waiting.put(id, answer);
        ObjectNode command = JSON.createObjectNode().put("id", id).put("method", method);
        command.set("params", JSON.valueToTree(parameters));
        if (!session.isEmpty()) {
            command.put("sessionId", session);
        }
        try {
            commands.write((command + "\0").getBytes(StandardCharsets.UTF_8));
            commands.flush();
            JsonNode reply = answer.get(WAIT_MAX.toSeconds(), TimeUnit.SECONDS);
            if (reply.has("error")) {
                throw new IllegalStateException(method + ": " + reply.path("error"));
            }
            return reply.path("result");
        } catch (IOException e) {
            throw new UncheckedIOException("the browser has ended", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException(method + " got no answer", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private void listen() {
        try (InputStream answers = process.getInputStream()) {
            ByteArrayOutputStream message = new ByteArrayOutputStream();
            byte[] piece = new byte[1 << 16];
            for (int read = answers.read(piece); read >= 0; read = answers.read(piece)) {
                int from = 0;
                for (int i = 0; i < read; i++) {
                    if (piece[i] == 0) {
                        message.write(piece, from, i - from);
                        took(JSON.readTree(message.toByteArray()));
                        message.reset();
                        from = i + 1;
                    }
                }
                message.write(piece, from, read - from);
            }
        } catch (IOException ended) {
            // Waiting callers are notified below.
        }
        waiting.values().forEach(answer -> answer.completeExceptionally(new IOException("the browser has ended")));
    }

    private void took(JsonNode message) {
        JsonNode parameters = message.path("params");
        switch (message.path("method").asText()) {
            case "" ->
                Optional.ofNullable(waiting.remove(message.path("id").asInt()))
                        .ifPresent(answer -> answer.complete(message));
            case "Runtime.exceptionThrown" ->
                faults.add(parameters.path("exceptionDetails").toString());
            case "Log.entryAdded" -> {
                // Error answers of the server are logged as well, with the source "network".
                if (parameters.path("entry").path("source").asText().equals("security")) {
                    faults.add(parameters.path("entry").path("text").asText());
                }
            }
            default -> {
                // Events that no test asks about.
            }
        }
    }
}
