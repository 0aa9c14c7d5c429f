package dev.ashlar.bench.http;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;

import dev.ashlar.bench.load.Client;
import dev.ashlar.bench.load.Payload;

/** Encodes {@code POST /v1/batch} requests that combine the puts of several clients. Immutable. */
final class AshlarBatchRequests {
    private static final byte[] POST = Heads.ascii("POST /v1/batch");
    private static final byte[] BEGIN = Heads.ascii("{\"items\":[");
    private static final byte[] KEY = Heads.ascii("{\"op\":\"put\",\"key\":\"");
    private static final byte[] VALUE = Heads.ascii("\",\"value\":\"");
    private static final byte[] CLOSE = Heads.ascii("\"}");
    private static final byte[] END = Heads.ascii("]}");

    private final Payload payload;
    private final byte[][] values;
    /**
     * For each server, the precomputed HTTP version and headers that follow the request path. They end just before the
     * value of {@code Content-Length}, which depends on the batch.
     */
    private final byte[][] heads;

    /** Prepares the constant parts of the requests. The bearer token may be empty. */
    AshlarBatchRequests(Payload payload, List<InetSocketAddress> members, String token) {
        this.payload = payload;
        values = new byte[payload.valueCount()][];
        for (int i = 0; i < values.length; i++) {
            values[i] = Base64.getEncoder().encode(payload.value(i));
        }
        heads = Heads.open(members, token, "Content-Type: application/json\r\nContent-Length: ");
    }

    /** Upper bound for the size of a batch request with this number of puts, in bytes. */
    int bytesMax(int puts) {
        return POST.length + heads[0].length + 64 + bodyBytes(puts);
    }

    private int bodyBytes(int puts) {
        int put = KEY.length + payload.key(0).length + VALUE.length + values[0].length + CLOSE.length;
        return BEGIN.length + puts * (put + 1) - 1 + END.length;
    }

    /** Writes one batch request with the given puts, addressed to the server with the index {@code member}. */
    void encode(List<Client> puts, int member, ByteBuffer out) {
        out.put(POST).put(heads[member]).put(Heads.ascii(bodyBytes(puts.size()) + "\r\n\r\n"));
        out.put(BEGIN);
        for (int i = 0; i < puts.size(); i++) {
            if (i > 0) {
                out.put((byte) ',');
            }
            Client put = puts.get(i);
            out.put(KEY)
                    .put(payload.key(put.key))
                    .put(VALUE)
                    .put(values[put.value])
                    .put(CLOSE);
        }
        out.put(END);
    }
}
