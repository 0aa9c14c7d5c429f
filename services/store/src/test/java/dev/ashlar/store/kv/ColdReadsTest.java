package dev.ashlar.store.kv;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.store.kv.row.Item;

import static org.assertj.core.api.Assertions.assertThat;

/** The bytes that readers of all data fetch from the files of RocksDB. A block of about 8 KiB holds four of these values. */
@EnabledOnOs(OS.LINUX)
class ColdReadsTest {
    private static final int KEYS = 12_000;
    private static final int VALUE_BYTES = 2_048;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    enum Reader {
        ROWS_OF_BACKUP,
        ITEMS_OF_BACKUP,
        PAGED_LIST
    }

    /** Keys that were written in scattered order share no blocks within a page, so each costs a block. */
    @ParameterizedTest(name = "{0}, scattered: {1}")
    @CsvSource({
        "ROWS_OF_BACKUP, false, 1.5",
        "ITEMS_OF_BACKUP, false, 1.5",
        "PAGED_LIST, false, 1.5",
        "ROWS_OF_BACKUP, true, 4.6",
        "PAGED_LIST, true, 4.6"
    })
    @Tag("slow")
    void eachBlockIsReadAboutOnceForEachPage(Reader reader, boolean isScattered, double amplificationMax)
            throws Exception {
        try (KvFixture kv = new KvFixture()) {
            fill(kv, isScattered);
            long before = readBytes();

            int keys =
                    switch (reader) {
                        case ROWS_OF_BACKUP -> readRows(kv);
                        case ITEMS_OF_BACKUP -> readItems(kv);
                        case PAGED_LIST -> readPages(kv);
                    };

            assertThat(keys).isEqualTo(KEYS);
            assertThat((double) (readBytes() - before) / KEYS / VALUE_BYTES).isBetween(0.9, amplificationMax);
        }
    }

    private static void fill(KvFixture kv, boolean isScattered) throws Exception {
        Random random = new Random(1);
        List<Integer> order = new ArrayList<>(IntStream.range(0, KEYS).boxed().toList());
        if (isScattered) {
            Collections.shuffle(order, random);
        }
        for (int number : order) {
            byte[] value = new byte[VALUE_BYTES];
            random.nextBytes(value);
            kv.etcd(KeyspaceCommand.newBuilder()
                    .setPut(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("key" + (KEYS + number)))
                            .setValue(ByteString.copyFrom(value))));
        }
        kv.shard.reader().defragment(0).get();
        kv.reopen();
    }

    private static int readRows(KvFixture kv) throws IOException {
        int keys = 0;
        try (KvView view = kv.shard.reader().view()) {
            for (List<KvView.Saved> part = view.keyspace(0, Optional.empty());
                    !part.isEmpty();
                    part = view.keyspace(0, Optional.of(part.getLast().row()))) {
                keys += (int)
                        part.stream().filter(saved -> saved.row().hasKey()).count();
            }
        }
        return keys;
    }

    private static int readItems(KvFixture kv) throws IOException {
        int keys = 0;
        try (KvView view = kv.shard.reader().view()) {
            for (List<Item> part = view.items(Optional.empty());
                    !part.isEmpty();
                    part = view.items(Optional.of(part.getLast().key()))) {
                keys += part.size();
            }
        }
        return keys;
    }

    private static int readPages(KvFixture kv) throws IOException {
        int keys = 0;
        RangeRequest.Builder rest =
                RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setLimit(500);
        RangeResponse page;
        do {
            Applied list = kv.shard.reader().readKeyspace(0, keyspace -> keyspace.list(rest.build()));
            page = RangeResponse.parseFrom(
                    list.encodedKvs().concat(list.answer().toByteString()));
            keys += page.getKvsCount();
            rest.setKey(page.getKvsList().getLast().getKey().concat(ZERO)).setRevision(list.revision());
        } while (page.getMore());
        return keys;
    }

    /** RocksDB's own counters belong to a thread, and a backup may use several. */
    private static long readBytes() throws IOException {
        String first = Files.readAllLines(Path.of("/proc/self/io")).getFirst();
        return Long.parseLong(first.substring("rchar: ".length()));
    }
}
