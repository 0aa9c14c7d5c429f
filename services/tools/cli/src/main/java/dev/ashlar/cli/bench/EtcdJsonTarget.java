package dev.ashlar.cli.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;

/** Puts and gets through etcd's JSON gateway, at the first endpoint of the client. No request is retried. */
record EtcdJsonTarget(ApiClient server) implements Target {
    @Override
    public void put(String key, byte[] value) throws Failure, InterruptedException {
        post("put", Map.of("key", base64(key), "value", Base64.getEncoder().encodeToString(value)));
    }

    @Override
    public int get(String key) throws Failure, InterruptedException {
        int size = -1;
        for (JsonValue found : post("range", Map.of("key", base64(key))).path("kvs")) {
            size = Base64.getDecoder().decode(found.path("value").asText()).length;
        }
        return size;
    }

    @Override
    public boolean update(List<String> keys, List<byte[]> values) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean lockAndRelease(String name) {
        throw new UnsupportedOperationException();
    }

    private JsonValue post(String method, Map<String, String> fields) throws Failure, InterruptedException {
        byte[] body = JsonValue.line(fields).getBytes(StandardCharsets.UTF_8);
        Call call = new Call("POST", "/v3/kv/" + method, Map.of("Content-Type", "application/json"), Optional.of(body));
        try {
            Answer response = server.once(server.connection().endpoints().getFirst(), call);
            if (!response.ok()) {
                throw Failure.ofStatus(response.status());
            }
            return JsonValue.parse(response.body());
        } catch (IOException failed) {
            throw Failure.of(failed);
        }
    }

    private static String base64(String key) {
        return Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        server.close();
    }
}
