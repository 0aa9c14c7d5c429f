package dev.ashlar.etcd.server;

import java.util.concurrent.ThreadLocalRandom;

import dev.ashlar.etcd.proto.LeaseGrantRequest;

/** Completion of requests for leases. The log must contain what is chosen here, so that all replicas have the same. */
final class Leases {
    private Leases() {}

    /** The request with an id, and with a time to live of at least a second. */
    static LeaseGrantRequest withId(LeaseGrantRequest request) {
        LeaseGrantRequest.Builder whole = request.toBuilder().setTTL(Math.max(1, request.getTTL()));
        if (request.getID() == 0) {
            whole.setID(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE));
        }
        return whole.build();
    }
}
