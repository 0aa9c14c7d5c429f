package dev.ashlar.store.etcd.adapter;

import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.junit.jupiter.api.Test;

import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;

import static org.assertj.core.api.Assertions.assertThat;

class BatchedReadsTest {
    private final BatchedReads reads = new BatchedReads();
    private final List<Promise<Void>> barriers = new ArrayList<>();

    /** Regression: each read began its barrier after the previous read, and so waited for one more entry of a busy neighbour. */
    @Test
    void allBarriersBeginAtOnce() {
        List<Future<ByteString>> responses = List.of(read(1), read(1), read(1));

        assertThat(barriers).hasSize(3);
        barriers.forEach(Promise::complete);
        assertThat(responses).allMatch(Future::succeeded);
    }

    @Test
    void readsBeyondTheLimitAreTurnedAwayInWhateverOrderTheBarriersEnd() {
        Future<ByteString> large = read(BatchedReads.BYTES_MAX);
        Future<ByteString> failed = read(1);
        Future<ByteString> last = read(1);

        barriers.get(2).complete();
        barriers.get(1).fail(EtcdError.TIMEOUT.exception());
        barriers.get(0).complete();

        assertThat(large.succeeded()).isTrue();
        assertThat(((EtcdException) failed.cause()).error()).isEqualTo(EtcdError.TIMEOUT);
        assertThat(((EtcdException) last.cause()).error()).isEqualTo(EtcdError.NO_LEADER);
    }

    private Future<ByteString> read(int bytes) {
        return reads.add(turn -> {
            barriers.add(Promise.promise());
            return barriers.getLast().future().compose(_ -> turn).map(_ -> ByteString.copyFrom(new byte[bytes]));
        });
    }
}
