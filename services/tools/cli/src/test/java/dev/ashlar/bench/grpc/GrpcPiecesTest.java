package dev.ashlar.bench.grpc;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

import dev.ashlar.bench.load.Client;
import dev.ashlar.bench.load.Payload;
import dev.ashlar.bench.load.Workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

class GrpcPiecesTest {
    private static int status(String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex);
        return GrpcStatus.of(bytes, 0, bytes.length);
    }

    @Test
    void statusBehindAHuffmanCodedName() {
        assertThat(status("00889acac8b21234da8f0130")).isZero();
        assertThat(status("00889acac8b21234da8f023134")).isEqualTo(14);
    }

    @Test
    void statusBehindAPlainName() {
        String name = HexFormat.of().formatHex("\013grpc-status".getBytes(StandardCharsets.US_ASCII));
        assertThat(status("00" + name + "0138")).isEqualTo(8);
    }

    @Test
    void blockWithoutStatusOrCutOffIsUnknown() {
        assertThat(status("88")).isEqualTo(GrpcStatus.UNKNOWN);
        assertThat(status("00889acac8b21234da8f")).isEqualTo(GrpcStatus.UNKNOWN);
        assertThat(status("00889acac8b21234da8f02")).isEqualTo(GrpcStatus.UNKNOWN);
    }

    @Test
    void putMessageIsTwoLengthDelimitedFields() {
        Calls calls = new Calls(Payload.of("k", 1, 2, 300, 1), Workload.PUT);
        assertThat(calls.next(client(0)).request().toByteArray())
                .hasSize(307)
                .startsWith(0x0a, 2, 'k', '0', 0x12, 0xac, 0x02);
    }

    @Test
    void transactionComparesAndPutsTheKeysOfOneGroup() {
        Payload payload = Payload.grouped("b/", 2, 7, 1, 1);
        Calls.Call call = new Calls(payload, Workload.TXN).next(client(4));
        String hex = HexFormat.of().formatHex(call.request().toByteArray());
        // Compare{GREATER, CREATE, "b/{01}0", create_revision 0}, as the first of three.
        String key = HexFormat.of().formatHex("b/{01}0".getBytes(StandardCharsets.US_ASCII));
        assertThat(hex).startsWith("0a0f" + "08011001" + "1a07" + key + "2800");
        // RequestOp{put{key, value of one byte}}.
        assertThat(hex).contains("120e120c0a07" + key + "1201");
    }

    @Test
    void lockMessagesHaveTheSameSizeAtAnyTime() {
        Calls calls = new Calls(Payload.of("bench/", 100, 24, 1, 1), Workload.LOCK);
        assertThat(calls.steps()).isEqualTo(4);
        Client client = client(99);
        for (client.step = 0; client.step < calls.steps(); client.step++) {
            int size = calls.next(client).request().getSerializedSize();
            for (long nanos : new long[] {-1, 400_000_000_000_000L, 800_000_000_000_000L}) {
                client.startNanos = nanos;
                assertThat(calls.next(client).request().toByteArray()).hasSize(size);
            }
        }
    }

    private static Client client(int key) {
        Client client = new Client(7);
        client.key = key;
        return client;
    }

    @Test
    void transactionSucceedsOnlyIfItsComparisonsHeld() throws IOException {
        Calls calls = new Calls(Payload.grouped("b/", 2, 7, 1, 1), Workload.TXN);
        Calls.Call txn = calls.next(client(0));
        ByteString header = ByteString.fromHex("0a021001");

        assertThat(calls.succeeded(txn, header.concat(ByteString.fromHex("1001"))))
                .isTrue();
        assertThat(calls.succeeded(txn, header)).isFalse();
        assertThat(calls.succeeded(txn, ByteString.EMPTY)).isFalse();
        assertThatIOException().isThrownBy(() -> calls.succeeded(txn, header.substring(0, 3)));
    }

    @Test
    void laterCallsReferToTheHeadersOfTheFirst() {
        RequestHeaders headers = new RequestHeaders("127.0.0.1:2379");
        ByteBuffer out = ByteBuffer.allocate(1024);
        headers.encode("/etcdserverpb.KV/Put", out);
        int first = out.position();
        headers.encode("/etcdserverpb.KV/Put", out.clear());
        assertThat(first).isGreaterThan(60);
        // Inserted in this order: path, authority, content-type, te; the newest has index 62.
        byte[] second = new byte[out.flip().remaining()];
        out.get(second);
        assertThat(second).containsExactly(0x83, 0x86, 0x80 | 65, 0x80 | 64, 0x80 | 63, 0x80 | 62);
    }
}
