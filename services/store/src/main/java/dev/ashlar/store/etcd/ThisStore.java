package dev.ashlar.store.etcd;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.proto.Member;
import dev.ashlar.etcd.proto.MemberListResponse;
import dev.ashlar.etcd.proto.ResponseHeader;
import dev.ashlar.etcd.proto.StatusResponse;
import dev.ashlar.raft.GroupStatus;
import dev.ashlar.raft.state.Hash64;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

import static java.nio.charset.StandardCharsets.UTF_8;

/** What answers of this store say about it and the others, with etcd's numbers for names. Any thread. */
@Singleton
class ThisStore {
    private final ClusterMap map;
    private final Replicas replicas;
    private final AtomicLong newestTerm = new AtomicLong(1);

    @Inject
    ThisStore(ClusterMap map, Replicas replicas) {
        this.map = map;
        this.replicas = replicas;
    }

    /** Number of this store. */
    long member() {
        return number(replicas.nodeId());
    }

    ResponseHeader header(long revision) {
        Replica replica = replicas.of(Replicas.KEYSPACES);
        if (replica != null) {
            sawTerm(replica.group().status().term());
        }
        return ResponseHeader.newBuilder()
                .setClusterId(number(map.state().clusterId()))
                .setMemberId(member())
                .setRevision(revision)
                .setRaftTerm(newestTerm.get())
                .build();
    }

    /** Clients refuse an answer with a lower term than they have seen, from whichever store that was. */
    void sawTerm(long term) {
        newestTerm.accumulateAndGet(term, Math::max);
    }

    /** @param keyspaceBytes size of the keyspace; empty when this store has no replica of it */
    StatusResponse status(Optional<Long> keyspaceBytes) {
        StatusResponse.Builder status = StatusResponse.newBuilder().setVersion(Backend.VERSION);
        Replica replica = replicas.of(Replicas.KEYSPACES);
        if (replica == null || keyspaceBytes.isEmpty()) {
            return status.addErrors("ashlar: this store has no replica of the keys")
                    .build();
        }
        GroupStatus group = replica.group().status();
        return status.setDbSize(keyspaceBytes.get())
                .setDbSizeInUse(keyspaceBytes.get())
                .setLeader(replica.leaderNode().isEmpty() ? 0 : number(replica.leaderNode()))
                .setRaftIndex(group.commitIndex())
                .setRaftAppliedIndex(group.appliedIndex())
                .setRaftTerm(header(0).getRaftTerm())
                .setIsLearner(!replica.votes())
                .build();
    }

    /**
     * This store alone, with the URL that the client has used. Clients go on with the URLs of the members, and only that one
     * is known to reach them and to mean their keyspace.
     */
    MemberListResponse members(String url) {
        MemberListResponse.Builder members = MemberListResponse.newBuilder();
        for (StoreInfo store : map.state().stores()) {
            if (number(store.name() + "." + store.diskId()) == member()) {
                members.addMembers(Member.newBuilder()
                        .setID(member())
                        .setName(store.name())
                        .addPeerURLs("http://" + store.peerAddress())
                        .addClientURLs(url));
            }
        }
        return members.build();
    }

    /** Number that stands for a name; never 0, which means none. */
    private static long number(String name) {
        byte[] bytes = name.getBytes(UTF_8);
        return Hash64.of(bytes, 0, bytes.length) | 1;
    }
}
