package dev.ashlar.etcd.server;

import java.util.List;
import java.util.Optional;

import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;

import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.http.Exchange;

/** The health pages of etcd's port, with etcd's parameters and texts. They need no login. Belongs to one event loop. */
final class Probes {
    private static final String SERIALIZABLE = "serializable_read";
    private static final String LINEARIZABLE = "linearizable_read";

    private final Backend backend;
    private final Exchange request;
    private final List<String> parameters;

    Probes(Backend backend, Exchange request) {
        this.backend = backend;
        this.request = request;
        this.parameters = List.of(request.query().split("&"));
    }

    /** {@code /health}: fails without a leader unless {@code serializable=true}, and in a full keyspace unless excluded. */
    void health() {
        failureOf(parameters.contains("serializable=true") ? SERIALIZABLE : LINEARIZABLE)
                .onSuccess(failure -> {
                    boolean hasAlarm = !isExcluded("NOSPACE") && new Maintenance(backend).isFull();
                    String reason = hasAlarm ? "ALARM NOSPACE" : failure.orElse("");
                    Refusals.json(
                            request,
                            reason.isEmpty() ? 200 : 503,
                            new JsonObject()
                                    .put("health", String.valueOf(reason.isEmpty()))
                                    .put("reason", reason)
                                    .encode());
                });
    }

    /** {@code /livez}. */
    void live() {
        respond(List.of(SERIALIZABLE));
    }

    /** {@code /readyz}. */
    void ready() {
        respond(List.of(SERIALIZABLE, LINEARIZABLE));
    }

    /** The one check that ends the path. */
    void one() {
        respond(List.of(request.path().substring(request.path().lastIndexOf('/') + 1)));
    }

    private void respond(List<String> all) {
        List<String> checks = all.stream().filter(check -> !isExcluded(check)).toList();
        List<Future<Optional<String>>> failures =
                checks.stream().map(this::failureOf).toList();
        Future.all(failures).onSuccess(done -> {
            StringBuilder lines = new StringBuilder();
            for (int i = 0; i < checks.size(); i++) {
                String check = checks.get(i);
                lines.append(failures.get(i)
                                .result()
                                .map(why -> "[-]" + check + " failed: " + why)
                                .orElse("[+]" + check + " ok"))
                        .append('\n');
            }
            if (failures.stream().anyMatch(failure -> failure.result().isPresent())) {
                Pages.text(request, 503, lines.toString());
            } else {
                boolean isVerbose =
                        parameters.stream().anyMatch(one -> one.equals("verbose") || one.startsWith("verbose="));
                Pages.text(request, 200, (isVerbose ? lines : "") + "ok");
            }
        });
    }

    /** Reads the revision, from the leader or from this store alone. Never fails. */
    private Future<Optional<String>> failureOf(String check) {
        Future<Long> read = check.equals(LINEARIZABLE) ? backend.current() : Future.succeededFuture(backend.revision());
        return read.map(Optional.<String>empty())
                .otherwise(cause -> Optional.of(Refusals.errorOf(cause).text()));
    }

    private boolean isExcluded(String check) {
        return parameters.contains("exclude=" + check);
    }
}
