package dev.ashlar.etcd.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.Future;
import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.proto.LeaseKeepAliveRequest;
import dev.ashlar.etcd.proto.LeaseRevokeRequest;
import dev.ashlar.etcd.proto.LeaseTimeToLiveRequest;
import dev.ashlar.etcd.proto.LeaseTimeToLiveResponse;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.mvcc.KeyRange;

import static org.assertj.core.api.Assertions.assertThat;

class LeaseRightsTest {
    private static final long OWN = 1;
    private static final long READABLE = 2;
    private static final long FOREIGN = 3;
    private static final long EMPTY = 4;
    private static final Map<Long, List<String>> KEYS = Map.of(
            OWN, List.of("app/a"), READABLE, List.of("app/b", "apx"), FOREIGN, List.of("other"), EMPTY, List.of());
    private static final Grants APP = new Prefixes("ap", "app/");

    private final List<Long> read = new ArrayList<>();

    private record Prefixes(String readable, String writable) implements Grants {
        @Override
        public boolean isAdmin() {
            return false;
        }

        @Override
        public boolean mayRead(KeyRange range) {
            return range.key().toStringUtf8().startsWith(readable);
        }

        @Override
        public boolean mayWrite(KeyRange range) {
            return range.key().toStringUtf8().startsWith(writable);
        }
    }

    private boolean permits(Grants grants, Message request) {
        return LeaseRights.check(grants, request, keys -> {
                    read.add(keys.getID());
                    return Future.succeededFuture(LeaseTimeToLiveResponse.newBuilder()
                            .addAllKeys(KEYS.get(keys.getID()).stream()
                                    .map(ByteString::copyFromUtf8)
                                    .toList())
                            .build());
                })
                .succeeded();
    }

    private static List<Message> changesOf(long lease) {
        PutRequest put = PutRequest.newBuilder().setLease(lease).build();
        TxnRequest nested = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder().setLease(OWN)))
                .addFailure(RequestOp.newBuilder()
                        .setRequestTxn(TxnRequest.newBuilder()
                                .addSuccess(RequestOp.newBuilder().setRequestPut(put))))
                .build();
        return List.of(put, nested, LeaseRevokeRequest.newBuilder().setID(lease).build());
    }

    private static Message keysOf(long lease) {
        return LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();
    }

    @Test
    void onlyAWriterOfAllItsKeysRevokesOrJoinsALease() {
        assertThat(changesOf(OWN)).allMatch(request -> permits(APP, request));
        assertThat(changesOf(EMPTY)).allMatch(request -> permits(APP, request));
        assertThat(changesOf(READABLE)).allMatch(LeaseRights::applyTo).noneMatch(request -> permits(APP, request));
    }

    @Test
    void aKeepAliveWaitsForNoRead() {
        Message keepAlive = LeaseKeepAliveRequest.newBuilder().setID(OWN).build();

        assertThat(LeaseRights.applyTo(keepAlive)).isFalse();
        assertThat(permits(APP, keepAlive)).isTrue();
        assertThat(read).isEmpty();
    }

    @Test
    void aReaderOfAllItsKeysListsThem() {
        assertThat(permits(APP, keysOf(READABLE))).isTrue();
        assertThat(permits(APP, keysOf(FOREIGN))).isFalse();
    }

    @Test
    void noLeaseIsReadForAWriterOfAllKeysOrAPutWithoutOne() {
        assertThat(changesOf(FOREIGN)).allMatch(request -> permits(new Prefixes("", ""), request));
        assertThat(permits(APP, PutRequest.getDefaultInstance())).isTrue();

        assertThat(read).isEmpty();
    }
}
