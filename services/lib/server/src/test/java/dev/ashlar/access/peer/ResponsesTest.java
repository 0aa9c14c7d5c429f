package dev.ashlar.access.peer;

import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class ResponsesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            503 | text/plain               | Server=envoy                | upstream connect error | true
            429 | text/html                | Retry-After=1               | ''                     | true
            302 | text/html                | Location=/login             | ''                     | true
            503 | application/problem+json | Server=gateway              | {"type":"about:blank"} | true
            503 | application/problem+json | Content-Length=0            | ''                     | true
            503 | application/problem+json | Content-Length=150          | ''                     | false
            503 | application/problem+json | Server=envoy | {"type":"https://ashlar.dev/problems/no_leader"} | false
            500 | ''                       | ashlar-not-leader=          | ''                     | false
            500 | ''                       | Ashlar-Etcd-Error=NO_LEADER | ''                     | false
            304 | ''                       | Ashlar-Shard=0              | ''                     | false
            200 | application/json         | Server=envoy                | {}                     | false
            """)
    void anErrorNeedsAHeaderOrAnErrorCodeOfAshlar(
            int status, String type, String header, String body, boolean isOfProxy) {
        String[] pair = header.split("=", -1);
        MultiMap headers =
                MultiMap.caseInsensitiveMultiMap().set("Content-Type", type).set(pair[0], pair[1]);

        assertThat(Responses.isProxyError(status, headers, Buffer.buffer(body))).isEqualTo(isOfProxy);
    }
}
