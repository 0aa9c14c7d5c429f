package dev.ashlar.store.api;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.access.call.CallPath;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.access.call.HttpCall.InKeyspace;
import dev.ashlar.access.call.Kind;
import dev.ashlar.store.http.ApiDocument;

import static org.assertj.core.api.Assertions.assertThat;

class HttpCallTest {
    @Test
    void theOpenApiDocumentHasExactlyTheCallsOfTheTable() throws IOException {
        List<String> declared = new ArrayList<>();
        for (HttpCall call : HttpCall.ofStores()) {
            InKeyspace inKeyspace = CallPath.of(call).inKeyspace();
            for (String method : call.methods()) {
                // The document describes HEAD only for a key; elsewhere it is a GET without the body.
                if (call.needs() == HttpCall.Needs.PEER || (method.equals("HEAD") && call != HttpCall.GET_KEY)) {
                    continue;
                }
                if (inKeyspace != InKeyspace.ONLY) {
                    declared.add(method + " " + call.path());
                }
                if (inKeyspace == InKeyspace.ONLY || inKeyspace == InKeyspace.ALSO) {
                    declared.add(method + " " + ApiDocument.inKeyspace(call.path()));
                }
            }
        }

        assertThat(documentedOperations()).containsExactlyInAnyOrderElementsOf(declared);
    }

    private static List<String> documentedOperations() throws IOException {
        JsonNode document = new YAMLMapper()
                .readTree(Path.of("../../docs/openapi/store.yaml").toFile());
        List<String> operations = new ArrayList<>();
        for (var path : document.path("paths").properties()) {
            for (var member : path.getValue().properties()) {
                if (member.getValue().has("responses")) {
                    operations.add(member.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey());
                }
            }
        }
        return operations;
    }

    @ParameterizedTest
    @CsvSource({
        "HEAD, /v1/kv/a/b, GET, a grant to read 'a/b'",
        "PUT, /v1/kv/%61, PUT, a grant to write 'a'",
        "DELETE, /v1/kv/, DELETE, a grant to write ''",
        "POST, /v1/kv/a, OTHER, the role admin",
        "GET, /v1/kv, SCAN, a grant to read 'p'",
        "DELETE, /v1/kv, DELETE_RANGE, a grant to write 'p'",
        "PUT, /v1/kv, OTHER, the role admin",
        "POST, /v1/txn, TXN, any token",
        "GET, /v1/txn, TXN, the role admin",
        "POST, /v1/txn/, OTHER, any token",
        "POST, /v1/batch, BATCH, any token",
        "GET, /v1/watch, WATCH, a grant to read 'p'",
        "GET, /v1/history, OTHER, a grant to read 'p'",
        "GET, /v1/locks/, LOCK, a grant to read 'p'",
        "POST, /v1/locks/a, LOCK, a grant to write 'a'",
        "GET, /v1/locksmith, LOCK, the role admin",
        "POST, /v1/leases/1/renew, OTHER, any token",
        "PUT, /v1/leases/1, OTHER, the role admin",
        "GET, /v1/keyspaces, OTHER, any token",
        "PUT, /v1/keyspaces/a, OTHER, the role admin",
        "GET, /v1/backup, OTHER, the role admin",
        "GET, /nothing, OTHER, the role admin"
    })
    void aRequestHasItsReleasedMetricAndPermission(String method, String path, Kind kind, String permission) {
        assertThat(CallPath.kind(method, path)).isEqualTo(kind);
        assertThat(AccessRoute.rules().need(method, path, "prefix=p").words()).isEqualTo(permission);
    }
}
