package dev.ashlar.etcd.server;

import java.nio.charset.StandardCharsets;

import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.http.Exchange;
import dev.ashlar.etcd.proto.StatusRequest;
import dev.ashlar.mvcc.EtcdException;

/** {@code /metrics} of one keyspace. It tells about as much as {@code Maintenance/Status}, and needs the same permission. */
final class MetricsPage {
    static final String PATH = "/metrics";

    private MetricsPage() {}

    static void handle(Exchange request, Caller caller, Backend keyspace, CallListener listener) {
        try {
            keyspace.permit(caller, StatusRequest.getDefaultInstance());
            request.answer(
                    200,
                    "text/plain; version=0.0.4; charset=utf-8",
                    listener.metrics(keyspace).getBytes(StandardCharsets.UTF_8));
        } catch (EtcdException refused) {
            Refusals.send(request, refused);
        }
    }
}
