package dev.ashlar.bench.grpc;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

import dev.ashlar.bench.load.Client;
import dev.ashlar.bench.load.Payload;
import dev.ashlar.common.protobuf.ProtoWriter;

/**
 * Acquires and releases an uncontended etcd lock, with the same calls as {@code clientv3/concurrency}.
 *
 * <ol>
 *   <li>{@code NewSession}: Lease.LeaseGrant. The client chooses the lease id, so that all messages have the same size.
 *       The keep-alive stream is omitted.
 *   <li>{@code Mutex.Lock}: KV.Txn, which puts the key {@code name/lease} with the lease unless it exists, and gets the
 *       oldest key below {@code name/}.
 *   <li>{@code Mutex.Unlock}: KV.DeleteRange of the key.
 *   <li>{@code Session.Close}: Lease.LeaseRevoke.
 * </ol>
 */
final class LockCalls implements Calls {
    /** TTL of a lock's lease, in seconds: the default of {@code concurrency.NewSession} in etcd's Go client. */
    static final int TTL_SECONDS = 60;

    private static final int GRANT = 0;
    private static final int LOCK = 1;
    private static final int UNLOCK = 2;
    private static final int REVOKE = 3;
    private static final String[] PATHS = {
        "/etcdserverpb.Lease/LeaseGrant",
        "/etcdserverpb.KV/Txn",
        "/etcdserverpb.KV/DeleteRange",
        "/etcdserverpb.Lease/LeaseRevoke"
    };
    /**
     * High bit that is set in every lease id, so that request sizes are constant: each id then takes 9 bytes as a
     * varint and 16 hex digits in the lock's key.
     */
    private static final long LEASE_ID_BIT = 1L << 62;

    private static final int CLIENT_BITS = 14;
    private static final int NANOS_BITS = 47;

    private final Payload payload;
    private final int[] messageBytes = new int[PATHS.length];

    LockCalls(Payload payload) {
        this.payload = payload;
        for (int call = 0; call < PATHS.length; call++) {
            messageBytes[call] = PREFIX_BYTES + message(call, payload.key(0), LEASE_ID_BIT).length;
        }
    }

    private static long lease(Client client) {
        return LEASE_ID_BIT | (client.startNanos & (1L << NANOS_BITS) - 1) << CLIENT_BITS | client.id;
    }

    @Override
    public int steps() {
        return PATHS.length;
    }

    @Override
    public int method(Client client) {
        return client.step;
    }

    @Override
    public String path(Client client) {
        return PATHS[method(client)];
    }

    @Override
    public int messageBytes(Client client) {
        return messageBytes[method(client)];
    }

    @Override
    public void encode(Client client, ByteBuffer out) {
        byte[] message = message(method(client), payload.key(client.key), lease(client));
        out.put((byte) 0).putInt(message.length).put(message);
    }

    private static byte[] message(int call, byte[] name, long lease) {
        byte[] prefix = ProtoWriter.joined(name, ascii("/"));
        byte[] key = ProtoWriter.joined(prefix, ascii(Long.toHexString(lease)));
        return switch (call) {
            case GRANT -> ProtoWriter.joined(ProtoWriter.number(1, TTL_SECONDS), ProtoWriter.number(2, lease));
            case LOCK -> {
                byte[] put = ProtoWriter.joined(Protobuf.putKey(key), ProtoWriter.number(3, lease));
                byte[] owner = oldest(prefix);
                yield ProtoWriter.joined(
                        ProtoWriter.field(1, TxnCalls.compareCreateRevision(0, key)),
                        ProtoWriter.field(2, ProtoWriter.field(2, put)),
                        ProtoWriter.field(2, ProtoWriter.field(1, owner)),
                        ProtoWriter.field(3, ProtoWriter.field(1, Protobuf.range(key))),
                        ProtoWriter.field(3, ProtoWriter.field(1, owner)));
            }
            case UNLOCK -> ProtoWriter.field(1, key);
            case REVOKE -> ProtoWriter.number(1, lease);
            default -> throw new IllegalArgumentException("no call " + call);
        };
    }

    /**
     * Encodes a range request for the oldest key with the prefix, which identifies the lock's owner. Equivalent to
     * {@code WithFirstCreate} in etcd's Go client.
     */
    private static byte[] oldest(byte[] prefix) {
        byte[] end = Arrays.copyOf(prefix, prefix.length);
        end[end.length - 1]++;
        return ProtoWriter.joined(
                ProtoWriter.field(1, prefix),
                ProtoWriter.field(2, end),
                ProtoWriter.number(3, 1),
                ProtoWriter.number(5, 1),
                ProtoWriter.number(6, 2));
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public boolean done(Client client, byte[] bytes, int from, int to) {
        return method(client) != LOCK || Protobuf.isSet(TxnCalls.SUCCEEDED, bytes, from, to);
    }
}
