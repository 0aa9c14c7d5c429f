package dev.ashlar.etcd.server;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.memory.Resource;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.http.Exchange;
import dev.ashlar.etcd.http.Origin;
import dev.ashlar.mvcc.EtcdError;

import static org.assertj.core.api.Assertions.assertThat;

/** A call whose client leaves while the leader works on it. The audit trail needs to know what the leader did. */
class AbandonedCallTest {
    private final Vertx vertx = Vertx.vertx();
    private final Promise<Void> clientLeaves = Promise.promise();
    private final Promise<byte[]> leader = Promise.promise();
    private final List<Optional<EtcdError>> ends = new ArrayList<>();

    @AfterEach
    void close() {
        vertx.close();
    }

    @Test
    void refusalOfTheLeaderIsTheResultOfTheCall() throws IOException {
        Call call = disableAuthentication();

        clientLeaves.complete();
        assertThat(ends).isEmpty();
        leader.fail(EtcdError.PERMISSION_DENIED.exception());

        assertThat(ends).containsExactly(Optional.of(EtcdError.CANCELED));
        assertThat(Refusals.errorOf(call.result().orElseThrow().cause())).isEqualTo(EtcdError.PERMISSION_DENIED);
    }

    @Test
    void changeThatWasAppliedIsASuccess() throws IOException {
        Call call = disableAuthentication();

        clientLeaves.complete();
        leader.complete(new byte[0]);

        assertThat(ends).containsExactly(Optional.empty());
        assertThat(call.result().orElseThrow().succeeded()).isTrue();
    }

    private Call disableAuthentication() throws IOException {
        MemoryBackend keyspace = new MemoryBackend();
        Backend backend = fake(
                Backend.class,
                (self, method, arguments) ->
                        method.getName().equals("ask") ? leader.future() : method.invoke(keyspace, arguments));
        Exchange exchange = fake(Exchange.class, (self, method, arguments) -> switch (method.getName()) {
            case "origin" -> new Origin("127.0.0.1", Optional.empty(), "http://localhost");
            case "header" -> "";
            case "takeBodyMemory" -> keyspace.load().account().empty(Resource.REQUEST_BYTES);
            case "gone" -> clientLeaves.future();
            default -> null;
        });
        Codec codec = fake(Codec.class, (self, method, arguments) -> switch (method.getName()) {
            case "method" -> Method.AUTH_DISABLE;
            case "metadata" -> "";
            case "read" -> {
                ((Codec.Receiver) arguments[0]).receive(Method.AUTH_DISABLE.request());
                yield null;
            }
            default -> null;
        });
        Call call = new Call(vertx, exchange, codec, (ended, error, nanos) -> ends.add(error));
        assertThat(call.start()).isTrue();
        new Service(vertx, backend).serve(call);
        return call;
    }

    private static <T> T fake(Class<T> type, InvocationHandler behaviour) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, behaviour));
    }
}
