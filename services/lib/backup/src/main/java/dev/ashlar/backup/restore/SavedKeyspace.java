package dev.ashlar.backup.restore;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;

import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.file.EtcdRow;
import dev.ashlar.backup.file.SharedKeys;

/** One keyspace of a verified backup, with the content types and ttls of the keys that it shared with {@code /v1/kv}. */
record SavedKeyspace(Path file, Contents backup, String name) {
    @FunctionalInterface
    interface Visitor {
        /** @param ttlMs the remaining ttl of the key; 0 for none */
        void visit(EtcdRow row, long ttlMs) throws IOException, InterruptedException;
    }

    void read(Visitor rows) throws IOException, InterruptedException {
        boolean isShared = name.equals(Contents.DEFAULT) && backup.sharesKeys();
        SharedKeys.Pairs pairs = (key, row) -> rows.visit(row.withContentType(key.contentType()), key.ttlMs());
        Contents.Visitor<InterruptedException> others = (item, keyspace) -> {
            if (item.isOfKeyspace() && !item.beginsKeyspace() && keyspace.equals(name)) {
                rows.visit(new EtcdRow(item.value()), item.ttlMs());
            } else if (!item.isOfKeyspace() && isShared) {
                pairs.visit(item, new EtcdRow(EtcdRow.createdAt(item, 1, 0)));
            }
        };
        if (isShared) {
            SharedKeys.read(file, backup, pairs, others);
        } else {
            backup.read(file, others);
        }
    }

    void readKeys(String prefix, Visitor keys) throws IOException, InterruptedException {
        byte[] start = prefix.getBytes(StandardCharsets.UTF_8);
        read((row, ttlMs) -> {
            if (row.isKey()
                    && row.key().length >= start.length
                    && Arrays.equals(row.key(), 0, start.length, start, 0, start.length)) {
                keys.visit(row, ttlMs);
            }
        });
    }
}
