package dev.ashlar.store.kv;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.Limits;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.command.TxnCompare;
import dev.ashlar.store.kv.command.TxnOp;
import dev.ashlar.store.kv.row.ContentTypes;

import static org.assertj.core.api.Assertions.assertThat;

/** A read-only transaction has the same result whether it is read or applied. */
class ReadingTxnTest {
    private KvFixture kv;

    @BeforeEach
    void open() throws IOException {
        kv = new KvFixture();
    }

    @AfterEach
    void close() throws IOException {
        kv.close();
    }

    private static TxnCompare isValue(String key, String value) {
        return new TxnCompare.Value(key, value.getBytes(StandardCharsets.UTF_8));
    }

    private void assertSame(KvCommand.Txn txn) throws IOException {
        KvResult read = kv.shard.reader().read(txn);
        assertThat(read).usingRecursiveComparison().isEqualTo(kv.one(txn));
    }

    @Test
    void readsWhatApplyingItWould() throws IOException {
        List<TxnOp> two = List.of(new TxnOp.Get("a"), new TxnOp.Get("none"));
        List<TxnOp> one = List.of(new TxnOp.Get("b"));
        assertSame(new KvCommand.Txn(List.of(), two, one));
        kv.apply(KvFixture.put("a", "1"), KvFixture.put("b", "2"), KvFixture.delete("b"), KvFixture.put("b", "3"));
        assertSame(new KvCommand.Txn(List.of(isValue("a", "1")), two, one));
        assertSame(new KvCommand.Txn(List.of(isValue("a", "2")), two, one));
        assertSame(new KvCommand.Txn(
                List.of(
                        new TxnCompare.Revision("none", Precondition.ABSENT),
                        new TxnCompare.Revision("b", new Precondition.AtRevision(4))),
                one,
                two));
    }

    @Test
    void hasTheSameBounds() throws IOException {
        for (int i = 0; i < 5; i++) {
            kv.one(new KvCommand.Put(
                    "v" + i, new byte[Limits.VALUE_BYTES_MAX], ContentTypes.DEFAULT, Precondition.NONE, 0));
        }
        List<TxnOp> all = List.of(
                new TxnOp.Get("v0"),
                new TxnOp.Get("v1"),
                new TxnOp.Get("v2"),
                new TxnOp.Get("v3"),
                new TxnOp.Get("v4"));
        assertThat(kv.shard.reader().read(new KvCommand.Txn(List.of(), all, List.of())))
                .isInstanceOf(KvResult.Rejected.class);
        assertSame(new KvCommand.Txn(List.of(), all, List.of()));
    }
}
