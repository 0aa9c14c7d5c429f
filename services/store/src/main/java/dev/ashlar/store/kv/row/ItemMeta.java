package dev.ashlar.store.kv.row;

/** Metadata of a key: the part of its item that applying a command needs, without the value. */
public record ItemMeta(long revision, long createRevision, long expiresAtMs) {
    /** Metadata of a key that does not exist. */
    public static final ItemMeta ABSENT = new ItemMeta(0, 0, 0);

    public boolean exists() {
        return revision != 0;
    }
}
