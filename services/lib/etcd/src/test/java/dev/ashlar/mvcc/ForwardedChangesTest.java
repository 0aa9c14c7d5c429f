package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;

import static org.assertj.core.api.Assertions.assertThat;

class ForwardedChangesTest {
    private static final long SEED = 36;

    private static Changes all(MvccKeyspace keyspace, long from) throws IOException {
        return keyspace.changes(new ChangeQuery(from, 0, true, Integer.MAX_VALUE, false));
    }

    @Test
    void forwardedPagesHaveEveryEventOnce() throws IOException {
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
            byte[] response = ForwardedChanges.response(keyspace.changes(query));
            Changes page = ForwardedChanges.page(response);
            assertThat(page.bytes()).isLessThanOrEqualTo(query.bytesMax());
            events.addAll(page.events());
            parts += page.isPartial() ? 1 : 0;
            query = new ChangeQuery(page.to() + 1, page.nextChange(), true, query.bytesMax(), false);
        }

        assertThat(events).isEqualTo(all(keyspace, 1).events());
        assertThat(parts).isGreaterThan(10);
    }

    @Test
    void theStartOfTheIntactChangesIsForwarded() {
        Changes page = new Changes(List.of(event(1)), 8, 0, 5, 3);

        assertThat(ForwardedChanges.page(ForwardedChanges.response(page))).isEqualTo(page);
    }

    private static Event event(int valueBytes) {
        return Event.newBuilder()
                .setKv(KeyValue.newBuilder().setModRevision(8).setValue(ByteString.copyFrom(new byte[valueBytes])))
                .build();
    }
}
