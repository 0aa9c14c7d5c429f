package dev.ashlar.store.etcd.local;

import java.io.File;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.google.protobuf.ByteString;
import io.vertx.core.Future;

import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.common.cluster.StoreState;
import dev.ashlar.etcd.call.Answers;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.proto.Member;
import dev.ashlar.etcd.proto.MemberListResponse;
import dev.ashlar.etcd.proto.ResponseHeader;
import dev.ashlar.etcd.proto.StatusResponse;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.raft.GroupStatus;
import dev.ashlar.raft.state.Hash64;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

import static java.nio.charset.StandardCharsets.UTF_8;

/** What answers of this store say about it and the others, with etcd's numbers for names. Any thread. */
@Singleton
public class ThisStore {
    private final ClusterMap map;
    private final Replicas replicas;
    private final EtcdEndpoints endpoints;
    private final HostNames hosts;
    private final long diskBytes;
    private final AtomicLong newestTerm = new AtomicLong(1);
    private final LastNumber memberId = new LastNumber();
    private final LastNumber clusterId = new LastNumber();

    /** Cache for the number of a name that hardly changes. Every watch event has two such numbers. */
    private static final class LastNumber {
        private record Known(String name, long number) {}

        private volatile Known last;

        long of(String name) {
            Known known = last;
            if (known == null || !known.name().equals(name)) {
                known = new Known(name, number(name));
                last = known;
            }
            return known.number();
        }
    }

    @Inject
    ThisStore(ClusterMap map, Replicas replicas, EtcdEndpoints endpoints, HostNames hosts, StoreConfig config) {
        this.map = map;
        this.replicas = replicas;
        this.endpoints = endpoints;
        this.hosts = hosts;
        this.diskBytes = diskBytes(new File(config.dataDir()).getAbsoluteFile());
    }

    /** The data format whose rules new writes follow. */
    int format() {
        return replicas.format();
    }

    /** Size of the file system of a directory, which may not have been created yet. */
    private static long diskBytes(File directory) {
        return directory.exists() || directory.getParentFile() == null
                ? directory.getTotalSpace()
                : diskBytes(directory.getParentFile());
    }

    /** Number of this store. */
    public long member() {
        return memberId.of(replicas.nodeId());
    }

    public ResponseHeader header(long revision) {
        Replica replica = replicas.of(Replicas.KEYSPACES);
        if (replica != null) {
            sawTerm(replica.group().status().term());
        }
        return ResponseHeader.newBuilder()
                .setClusterId(clusterId.of(map.state().clusterId()))
                .setMemberId(member())
                .setRevision(revision)
                .setRaftTerm(newestTerm.get())
                .build();
    }

    /** Clients refuse an answer with a lower term than they have seen, from whichever store that was. */
    public void sawTerm(long term) {
        if (term > newestTerm.get()) {
            newestTerm.accumulateAndGet(term, Math::max);
        }
    }

    /** @param quotaBytes 0 for a keyspace without a quota, which only the disk limits */
    public StatusResponse status(long keyspaceBytes, long quotaBytes) {
        // etcdctl divides by the size.
        long size = Math.max(1, keyspaceBytes);
        StatusResponse.Builder status = StatusResponse.newBuilder()
                .setVersion(Backend.VERSION)
                .setStorageVersion(Backend.VERSION)
                .setDbSize(size)
                .setDbSizeInUse(size)
                .setDbSizeQuota(quotaBytes > 0 ? quotaBytes : diskBytes)
                .setRaftTerm(header(0).getRaftTerm());
        Replica replica = replicas.of(Replicas.KEYSPACES);
        String leader = replica == null ? map.reportedLeader(Replicas.KEYSPACES) : replica.leaderNode();
        status.setLeader(leader.isEmpty() ? 0 : number(leader));
        if (replica == null) {
            return status.addErrors("ashlar: this store has no replica of the keys")
                    .build();
        }
        GroupStatus group = replica.group().status();
        return status.setRaftIndex(group.commitIndex())
                .setRaftAppliedIndex(group.appliedIndex())
                .setIsLearner(!replica.votes())
                .build();
    }

    /** All stores, with the URLs of {@link MemberUrls}. None is a learner, since clients would leave it out. On an event loop. */
    public Future<MemberListResponse> members(Caller caller) {
        return endpoints.own().compose(self -> {
            MemberUrls urls = new MemberUrls(caller.url(), caller.address(), self);
            List<Future<Member>> members = map.state().stores().stream()
                    .filter(store -> StoreState.of(store.state()) != StoreState.LOST)
                    .map(store -> clientUrl(store, urls, caller).map(url -> Member.newBuilder()
                            .setID(number(store))
                            .setName(store.name())
                            .addPeerURLs("http://" + store.peerAddress())
                            .addClientURLs(url)
                            .build()))
                    .toList();
            return Future.all(members).map(all -> MemberListResponse.newBuilder()
                    .addAllMembers(all.<Member>list())
                    .build());
        });
    }

    private Future<String> clientUrl(StoreInfo store, MemberUrls urls, Caller caller) {
        if (number(store) == member() || !urls.mayBeDirect()) {
            return Future.succeededFuture(caller.url());
        }
        Optional<String> named = hosts.keyspaceIn(caller.url());
        return endpoints.of(store).map(endpoint -> endpoint.map(urls::of)
                .filter(url -> named.isEmpty() || named.equals(hosts.keyspaceIn(url)))
                .orElse(caller.url()));
    }

    private static long number(StoreInfo store) {
        return number(store.name() + "." + store.diskId());
    }

    /** Number that stands for a name; never 0, which means none. */
    private static long number(String name) {
        byte[] bytes = name.getBytes(UTF_8);
        return Hash64.of(bytes, 0, bytes.length) | 1;
    }

    /** Encodes a response with the header of the store that the client has called. */
    ByteString encode(Applied answer, Asker asker) {
        ResponseHeader header = header(answer.revision()).toBuilder()
                .setMemberId(asker.member())
                .build();
        return Answers.encode(header, answer);
    }
}
