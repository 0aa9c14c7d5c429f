package dev.ashlar.mvcc;

import java.io.IOException;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.LeaseExpiry;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.LeaseKeepAliveRequest;
import dev.ashlar.etcd.proto.LeaseKeepAliveResponse;
import dev.ashlar.etcd.proto.LeaseLeasesResponse;
import dev.ashlar.etcd.proto.LeaseStatus;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;

import static org.assertj.core.api.Assertions.assertThat;

/** Leases end when the time of the log says so, never earlier. */
class LeasesTest {
    private static final long LEASE = 5;

    private MvccKeyspace keyspace;

    @BeforeEach
    void grantTenSeconds() throws IOException {
        keyspace = MvccKeyspace.open(MemoryTable.empty(), 0);
        apply(
                KeyspaceCommand.newBuilder()
                        .setLeaseGrant(
                                LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(10)),
                1_000);
        for (String key : new String[] {"a", "b"}) {
            apply(
                    KeyspaceCommand.newBuilder()
                            .setPut(PutRequest.newBuilder()
                                    .setKey(ByteString.copyFromUtf8(key))
                                    .setLease(LEASE)),
                    1_000);
        }
    }

    private Applied apply(KeyspaceCommand.Builder command, long nowMs) throws IOException {
        return keyspace.apply(command.build(), nowMs);
    }

    private long keys() throws IOException {
        RangeRequest all = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("a"))
                .setRangeEnd(ByteString.copyFromUtf8("z"))
                .build();
        return ((RangeResponse) keyspace.range(all).answer()).getCount();
    }

    @Test
    void keysGoTogetherWithTheirLease() throws IOException {
        assertThat(keyspace.dueLeases(0, 10_999, 9)).isEmpty();
        LeaseExpiry due = keyspace.dueLeases(0, 11_000, 9).getFirst();
        long before = keyspace.revision();
        apply(KeyspaceCommand.newBuilder().setLeaseExpiry(due), 11_000);
        assertThat(keys()).isZero();
        assertThat(keyspace.revision()).as("one revision for both keys").isEqualTo(before + 1);
        assertThat(keyspace.dueLeases(0, Long.MAX_VALUE - 1, 9)).isEmpty();
    }

    /** A leader may propose the expiry too early, and a sign of life may overtake it. */
    @Test
    void earlyOrLateProposalDoesNothing() throws IOException {
        LeaseExpiry due = keyspace.dueLeases(0, 11_000, 9).getFirst();
        apply(KeyspaceCommand.newBuilder().setLeaseExpiry(due), 10_999);
        assertThat(keys()).isEqualTo(2);
        Applied alive = apply(
                KeyspaceCommand.newBuilder()
                        .setLeaseKeepAlive(LeaseKeepAliveRequest.newBuilder().setID(LEASE)),
                10_999);
        assertThat(((LeaseKeepAliveResponse) alive.answer()).getTTL()).isEqualTo(10);
        apply(KeyspaceCommand.newBuilder().setLeaseExpiry(due), 11_000);
        assertThat(keys()).isEqualTo(2);
        assertThat(keyspace.dueLeases(0, 20_998, 9)).isEmpty();
        assertThat(keyspace.dueLeases(0, 20_999, 9)).hasSize(1);
    }

    @Test
    void leasesAreListedInTheOrderOfTheirEnd() throws IOException {
        for (long lease : new long[] {-1, 9, 3}) {
            apply(
                    KeyspaceCommand.newBuilder()
                            .setLeaseGrant(
                                    LeaseGrantRequest.newBuilder().setID(lease).setTTL(20 - lease)),
                    1_000);
        }

        assertThat(((LeaseLeasesResponse) keyspace.leases().answer())
                        .getLeasesList().stream().map(LeaseStatus::getID))
                .containsExactly(LEASE, 9L, 3L, -1L);
    }
}
