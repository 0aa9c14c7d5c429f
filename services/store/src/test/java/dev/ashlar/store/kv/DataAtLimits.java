package dev.ashlar.store.kv;

import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;

import dev.ashlar.common.Limits;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.mvcc.Keyspaces;

/** Seeded stored data, each kind at one of the limits. All keys begin with {@value #PREFIX}. */
enum DataAtLimits {
    /** As many keys as one command may delete. Release 0.2.0 runs out of memory on their deletion. */
    MANY_KEYS(Keyspaces.DEFAULT, 50_000, 50_000, 500, 1),
    /** Half of the bytes of these keys are zeros, which take two bytes in older versions. */
    LONG_KEYS(1, 256, 256, 100_000, 64),
    VERSIONS(1, 51_000, 125, 20, 1),
    /** The keys are deleted before the commands run. */
    TOMBSTONES(1, 30_000, 30_000, 20, 1),
    LEASES(1, 1_000, 1_000, 20, Limits.LEASES_MAX);

    static final String PREFIX = "k/";
    static final int TTL_S = 60;

    final int keyspace;
    final int leases;
    private final int puts;
    private final int keys;
    private final int keyBytes;

    DataAtLimits(int keyspace, int puts, int keys, int keyBytes, int leases) {
        this.keyspace = keyspace;
        this.puts = puts;
        this.keys = keys;
        this.keyBytes = keyBytes;
        this.leases = leases;
    }

    String key(int number) {
        Random random = new Random(number % keys);
        StringBuilder key = new StringBuilder(PREFIX).append(100_000 + number % keys);
        while (key.length() < keyBytes) {
            key.repeat(
                    this == LONG_KEYS && random.nextBoolean() ? 0 : 'a' + random.nextInt(26), 1 + random.nextInt(50));
        }
        return key.substring(0, keyBytes);
    }

    /** The commands that write the data. Every fourth of the many keys has a lease, and all keys of the other kinds. */
    Stream<KeyspaceCommand.Builder> commands() {
        return Stream.concat(
                IntStream.rangeClosed(1, leases).mapToObj(lease -> KeyspaceCommand.newBuilder()
                        .setLeaseGrant(
                                LeaseGrantRequest.newBuilder().setID(lease).setTTL(TTL_S))),
                IntStream.range(0, puts).mapToObj(i -> KeyspaceCommand.newBuilder()
                        .setPut(PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key(i)))
                                .setValue(ByteString.copyFromUtf8("v"))
                                .setLease(this == MANY_KEYS && i % 4 != 0 ? 0 : 1 + i % leases))));
    }
}
