package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.proto.ChangesRequest;
import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.ResponseHeader;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.etcd.proto.WatchCreateRequest;
import dev.ashlar.etcd.proto.WatchResponse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Version 0.1 sends a {@code WatchCreateRequest} and answers with a {@code WatchResponse} of whole revisions. */
class ForwardedChangesTest {
    private static final long SEED = 36;

    private static Changes all(MvccKeyspace keyspace, long from) throws IOException {
        return keyspace.changes(new ChangeQuery(from, 0, true, Integer.MAX_VALUE, false));
    }

    private static byte[] oldResponse(Changes whole) {
        return WatchResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(whole.to()))
                .setCompactRevision(whole.compacted())
                .addAllEvents(whole.events())
                .build()
                .toByteArray();
    }

    @Test
    void pagesFromAnOldLeaderAndFromANewOneHaveEveryEventOnce() throws IOException {
        Random random = new Random(SEED);
        MvccKeyspace keyspace = MvccKeyspace.open(MemoryTable.empty(), 0);
        for (int revision = 0; revision < 30; revision++) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int key = random.nextInt(12); key >= 0; key--) {
                txn.addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("key-" + key))
                                .setValue(ByteString.copyFrom(new byte[random.nextInt(900)]))));
            }
            var unused = keyspace.apply(KeyspaceCommand.newBuilder().setTxn(txn).build(), 0);
        }

        List<Event> events = new ArrayList<>();
        int parts = 0;
        for (ChangeQuery query = new ChangeQuery(1, 0, true, 4_000, false); query.revision() <= keyspace.revision(); ) {
            byte[] response = random.nextBoolean()
                    ? ForwardedChanges.response(keyspace.changes(query))
                    : oldResponse(all(keyspace, query.revision()));
            Changes page = ForwardedChanges.page(query, response);
            assertThat(page.bytes()).isLessThanOrEqualTo(query.bytesMax());
            events.addAll(page.events());
            parts += page.isPartial() ? 1 : 0;
            query = new ChangeQuery(page.to() + 1, page.nextChange(), true, query.bytesMax(), false);
        }

        assertThat(events).isEqualTo(all(keyspace, 1).events());
        assertThat(parts).isGreaterThan(10);
    }

    @Test
    void anOldStoreReadsTheNewMessagesAndTheOtherWayRound() throws IOException {
        WatchCreateRequest read = WatchCreateRequest.parseFrom(
                ForwardedChanges.request(new ChangeQuery(7, 3, true, 9, true)).toByteArray());
        ChangesRequest sent = ChangesRequest.parseFrom(WatchCreateRequest.newBuilder()
                .setStartRevision(7)
                .setPrevKv(true)
                .build()
                .toByteArray());
        WatchResponse response =
                WatchResponse.parseFrom(ForwardedChanges.response(new Changes(List.of(event(1)), 8, 0, 5, 3)));

        assertThat(read.getStartRevision()).isEqualTo(7);
        assertThat(read.getPrevKv()).isTrue();
        assertThat(sent)
                .isEqualTo(ChangesRequest.newBuilder()
                        .setRevision(7)
                        .setPrevKv(true)
                        .build());
        assertThat(response.getEventsList()).containsExactly(event(1));
        assertThat(response.getHeader().getRevision()).isEqualTo(8);
        assertThat(response.getCompactRevision()).isEqualTo(5);
    }

    @Test
    void aRevisionThatAnOldLeaderMayHaveCutShortEndsTheWatch() {
        byte[] response = oldResponse(new Changes(List.of(event(ForwardedChanges.WHOLE_BYTES_MAX)), 8, 0, 0, 0));

        assertThatThrownBy(() -> ForwardedChanges.page(new ChangeQuery(8, 0, true, 9, false), response))
                .hasMessageContaining("exceed 16 MiB");
    }

    @Test
    void theStartOfTheIntactChangesIsForwarded() {
        Changes page = new Changes(List.of(event(1)), 8, 0, 5, 3);
        ChangeQuery query = new ChangeQuery(8, 0, false, 1_000, false);

        assertThat(ForwardedChanges.page(query, ForwardedChanges.response(page)))
                .isEqualTo(page);
        assertThat(ForwardedChanges.page(query, oldResponse(page)).intact()).isEqualTo(5);
    }

    private static Event event(int valueBytes) {
        return Event.newBuilder()
                .setKv(KeyValue.newBuilder().setModRevision(8).setValue(ByteString.copyFrom(new byte[valueBytes])))
                .build();
    }
}
