package dev.ashlar.access.peer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.dns.DnsClient;
import io.vertx.core.dns.DnsClientOptions;
import io.vertx.core.dns.SrvRecord;

import dev.ashlar.common.Limits;
import dev.ashlar.common.dns.Names;

/**
 * Finds the coordinators' addresses, in a fixed list or by resolving the SRV records of their headless Service on each
 * call. Uses the Vert.x DNS client, which works in a native image but has two limits. It ignores search domains, so
 * this class tries those of {@code /etc/resolv.conf}. And it accepts only 512 bytes per DNS reply, too few for five
 * records in a namespace with a long name, so this class derives the missing pod names from the records it got.
 *
 * <p>When a lookup fails, or takes longer than {@link Names#PATIENCE_MS}, the last result is used. Thread-safe.
 */
public final class Discovery {
    private static final String SRV = "srv:";
    private static final long DNS_TIMEOUT_MS = 2_000;
    private static final long LOOKUP_TIMEOUT_S = 30;
    private static final Path RESOLV_CONF = Path.of("/etc/resolv.conf");
    /** Matches the URL of a StatefulSet's pod, and captures the parts before and after its ordinal. */
    private static final Pattern POD = Pattern.compile("(http://[^.]+-)\\d+(\\..+)");

    private final Vertx vertx;
    private final DnsClientOptions nameServer;
    private final String srvName;
    private final int expect;
    private DnsClient dns;
    private CompletableFuture<Void> lookup = CompletableFuture.completedFuture(null);
    private volatile List<String> known;

    /**
     * Configures how the coordinators are found. Sends no DNS query yet.
     *
     * @param setting base URLs separated by commas, or {@code srv:} and a DNS name
     * @param expect the expected number of coordinators, used to fill in those missing from a truncated DNS reply; 0 if
     *     unknown
     */
    public Discovery(Vertx vertx, String setting, int expect) {
        this(vertx, setting, expect, new DnsClientOptions());
    }

    Discovery(Vertx vertx, String setting, int expect, DnsClientOptions nameServer) {
        this.nameServer = nameServer.setQueryTimeout(DNS_TIMEOUT_MS);
        this.expect = expect;
        this.vertx = vertx;
        this.srvName = setting.startsWith(SRV) ? setting.substring(SRV.length()).strip() : "";
        this.known = srvName.isEmpty()
                ? Arrays.stream(setting.split(",", -1))
                        .map(url -> url.strip().replaceFirst("/$", ""))
                        .distinct()
                        .limit(Limits.COORDINATORS_MAX + 1L)
                        .toList()
                : List.of();
    }

    /**
     * Resolves the coordinators' base URLs, {@code http://host:port}. The list is empty until the DNS name has resolved
     * once. Never fails.
     */
    public Future<List<String>> find() {
        if (srvName.isEmpty()) {
            return Future.succeededFuture(known);
        }
        CompletableFuture<Void> ended = known.isEmpty()
                ? lookUp()
                : lookUp().copy().completeOnTimeout(null, Names.PATIENCE_MS, TimeUnit.MILLISECONDS);
        return Future.fromCompletionStage(ended, vertx.getOrCreateContext())
                .transform(_ -> Future.succeededFuture(known));
    }

    /** Returns the coordinators' last known URLs, without a DNS lookup. */
    public List<String> known() {
        return known;
    }

    /** Starts an SRV lookup to refresh the coordinators' URLs, unless one is in flight. */
    private synchronized CompletableFuture<Void> lookUp() {
        if (lookup.isDone()) {
            lookup = firstKnown(candidates(), 0)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .thenAccept(found -> {
                        if (!found.isEmpty()) {
                            known = found;
                        }
                    })
                    .orTimeout(LOOKUP_TIMEOUT_S, TimeUnit.SECONDS);
        }
        return lookup;
    }

    private Future<List<String>> firstKnown(List<String> names, int at) {
        if (at >= names.size()) {
            return Future.succeededFuture(List.of());
        }
        return client().resolveSRV(names.get(at))
                .map(records ->
                        withOtherPods(records.stream().map(Discovery::url).toList(), expect))
                .otherwise(unknown -> List.of())
                .compose(found -> found.isEmpty() ? firstKnown(names, at + 1) : Future.succeededFuture(found));
    }

    private synchronized DnsClient client() {
        if (dns == null) {
            dns = vertx.createDnsClient(nameServer);
        }
        return dns;
    }

    private static String url(SrvRecord srv) {
        return "http://" + srv.target().replaceFirst("\\.$", "") + ":" + srv.port();
    }

    /**
     * Returns the coordinator URLs from DNS, sorted. If there are fewer than the expected number, {@code expect}, the
     * DNS reply may have been truncated. The missing URLs are then derived from a StatefulSet pod name in the reply:
     * with three expected, {@code coordinator-1} implies {@code coordinator-0} and {@code coordinator-2}.
     */
    static List<String> withOtherPods(List<String> found, int expect) {
        Stream<String> derived = found.stream()
                .filter(any -> found.size() < expect)
                .map(POD::matcher)
                .filter(Matcher::matches)
                .limit(1)
                .flatMap(pod -> IntStream.range(0, expect).mapToObj(ordinal -> pod.group(1) + ordinal + pod.group(2)));
        return Stream.concat(found.stream(), derived)
                .distinct()
                .sorted()
                .limit(Limits.COORDINATORS_MAX + 1L)
                .toList();
    }

    private List<String> candidates() {
        List<String> names = new ArrayList<>();
        if (srvName.endsWith(".svc.cluster.local")) {
            names.add(srvName);
        }
        searchDomains().forEach(domain -> names.add(srvName + "." + domain));
        names.add(srvName);
        return names.stream().distinct().toList();
    }

    private static List<String> searchDomains() {
        try {
            return Files.readAllLines(RESOLV_CONF).stream()
                    .filter(line -> line.startsWith("search "))
                    .flatMap(line -> Arrays.stream(
                            line.substring("search ".length()).strip().split("\\s+")))
                    .toList();
        } catch (IOException none) {
            return List.of();
        }
    }
}
