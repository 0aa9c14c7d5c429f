package dev.ashlar.raft.log;

/** Kind of a record. The codes are part of the format: never change or reuse one. */
enum RecordKind {
    /** First record of a batch. Index: the offset in its segment at which the log ended before it. */
    BEGIN(1),
    /** Last record of a batch. */
    END(2),
    /** Metadata of a group, without its entries; see {@link GroupCodec}. Index: the last entry of the group. */
    STATE(3),
    /** Term and vote. Payload: the vote. */
    TERM(4),
    /** A {@link SnapshotMark}. */
    MARK(5),
    /** An entry. */
    ENTRY(6),
    /** Copy of an entry from an older segment. From now on the entry is read from here. */
    MOVED(7),
    /** Truncation. Index: the first dropped entry. */
    TRUNCATE(8),
    /** Release. Index: the last entry that is no longer needed. */
    RELEASE(9),
    /** Removal of the group. */
    REMOVE(10),
    /** A {@link SnapshotMark} that replaces the newest mark of the group. */
    MARK_AGAIN(11);

    private static final RecordKind[] KINDS = values();

    final byte code;

    RecordKind(int code) {
        this.code = (byte) code;
    }

    static boolean known(byte code) {
        return code >= 1 && code <= KINDS.length;
    }

    static RecordKind of(byte code) {
        return KINDS[code - 1];
    }
}
