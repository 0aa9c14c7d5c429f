package dev.ashlar.client;

import java.nio.charset.StandardCharsets;

/**
 * A key with its value. The value is not copied: do not modify it. {@code equals} compares the array by identity, so
 * compare keys and revisions instead.
 *
 * @param value the value; empty in a list {@linkplain Scan#withoutValues without values}
 * @param revision the revision of the key's last write, for {@link WriteOptions#ifRevision}
 */
@SuppressWarnings("ArrayRecordComponent")
public record Entry(String key, byte[] value, long revision, String contentType) {
    /** Returns the value, decoded as UTF-8. */
    public String text() {
        return new String(value, StandardCharsets.UTF_8);
    }

    /** Returns a description with the length of the value, since the value may be long or secret. */
    @Override
    public String toString() {
        return "Entry[key=" + key + ", value=" + value.length + " bytes, revision=" + revision + ", contentType="
                + contentType + "]";
    }
}
