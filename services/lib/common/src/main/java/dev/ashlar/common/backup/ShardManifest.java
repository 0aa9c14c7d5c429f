package dev.ashlar.common.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

import dev.ashlar.common.disk.DataDirectory;

/**
 * Description of one shard in a {@link CheckpointFile}, which follows the shard's files.
 *
 * @param dataFormat the format that all rows have; a shard in migration has the older one
 * @param rocksDb version of the RocksDB that wrote the files
 * @param keys number of the keys of {@code /v1/kv}
 * @param keyspaces number of keys by the name of each keyspace, in shard 0 alone. It is 0 for a {@code default} that
 *     only {@code /v1/kv} has written
 * @param restoreMark the start of the value of {@link #RESTORE_MARK}; empty if the shard lacks that key. In
 *     data format 4, {@link #RESTORE_DONE} replaces a stale {@link #RESTORE_BEGUN}
 */
public record ShardManifest(
        int shard,
        int dataFormat,
        String rocksDb,
        long revision,
        long keys,
        SortedMap<String, Long> keyspaces,
        String restoreMark) {
    /** Key that records from which file a cluster was restored. */
    public static final String RESTORE_MARK = "ashlar/restored";

    /** Prefix of that key's value until the restore has ended; the name of the file follows. */
    public static final String RESTORE_BEGUN = "begun ";

    /** Prefix of that key's value afterwards. */
    public static final String RESTORE_DONE = "done ";

    public void writeTo(OutputStream out) throws IOException {
        Frame.of(Frame.SHARD_END, fields -> {
                    fields.writeInt(shard);
                    fields.writeInt(dataFormat);
                    ItemCodec.text(fields, rocksDb);
                    fields.writeLong(revision);
                    fields.writeLong(keys);
                    fields.writeInt(keyspaces.size());
                    for (Map.Entry<String, Long> keyspace : keyspaces.entrySet()) {
                        ItemCodec.text(fields, keyspace.getKey());
                        fields.writeLong(keyspace.getValue());
                    }
                    ItemCodec.text(fields, restoreMark);
                })
                .writeTo(out);
    }

    /** Reads the manifest of a shard, and refuses that of another shard or of a newer data format. */
    public static ShardManifest read(InputStream in, int shard) throws IOException {
        Frame frame = new Frame.Reader(in).next();
        if (frame.type() != Frame.SHARD_END) {
            throw frame.malformed();
        }
        ShardManifest read = frame.parse(fields -> new ShardManifest(
                fields.getInt(),
                fields.getInt(),
                ItemCodec.text(fields),
                fields.getLong(),
                fields.getLong(),
                keyspaces(fields),
                ItemCodec.text(fields)));
        if (read.shard != shard || !read.keyspaces.keySet().stream().allMatch(BackupItem::isKeyspaceName)) {
            throw frame.malformed();
        }
        if (read.dataFormat > DataDirectory.FORMAT) {
            throw new BackupException(
                    "the checkpoint has data format " + read.dataFormat + ", but this version supports formats up to "
                            + DataDirectory.FORMAT + ": restore it with a newer version");
        }
        return read;
    }

    private static SortedMap<String, Long> keyspaces(ByteBuffer fields) {
        SortedMap<String, Long> keyspaces = new TreeMap<>();
        for (int left = fields.getInt(); left > 0; left--) {
            keyspaces.put(ItemCodec.text(fields), fields.getLong());
        }
        return keyspaces;
    }
}
