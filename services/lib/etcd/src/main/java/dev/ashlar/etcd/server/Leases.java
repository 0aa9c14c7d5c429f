package dev.ashlar.etcd.server;

import java.util.concurrent.ThreadLocalRandom;

import dev.ashlar.etcd.proto.LeaseGrantRequest;

/** Completion of requests for leases. The log must contain what is chosen here, so that all replicas have the same. */
public final class Leases {
    /** etcd's minimum with its default election timeout. A shorter lease would not outlast an election. */
    private static final long TTL_S_MIN = 2;

    private Leases() {}

    /** The request with an id, and with a time to live of at least {@value #TTL_S_MIN} seconds. */
    public static LeaseGrantRequest withId(LeaseGrantRequest request) {
        LeaseGrantRequest.Builder whole = request.toBuilder().setTTL(Math.max(TTL_S_MIN, request.getTTL()));
        if (request.getID() == 0) {
            whole.setID(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE));
        }
        return whole.build();
    }
}
