package dev.ashlar.store.kv.row;

import java.util.Arrays;

/**
 * Range of key names, in the order of their bytes.
 *
 * @param low lowest name
 * @param high first name above the range; empty for no bound
 */
@SuppressWarnings("ArrayRecordComponent") // Short-lived, and never compared.
public record NameRange(byte[] low, byte[] high) {
    /** All names. */
    public static final NameRange ALL = new NameRange(new byte[0], new byte[0]);

    /** The names that begin with a text. UTF-8 has no byte 0xff, so the last byte has a successor. */
    public static NameRange ofPrefix(String prefix) {
        byte[] high = Keys.bytes(prefix);
        if (high.length > 0) {
            high[high.length - 1]++;
        }
        return new NameRange(Keys.bytes(prefix), high);
    }

    /** Returns the part of this range at or above a name. */
    public NameRange from(byte[] name) {
        return Arrays.compareUnsigned(name, low) > 0 ? new NameRange(name, high) : this;
    }

    /** Returns the part of this range above a name. The successor of a name is that name plus a zero byte. */
    public NameRange after(byte[] name) {
        return from(Arrays.copyOf(name, name.length + 1));
    }

    /** Returns the part of this range below a name. The name must not be empty. */
    public NameRange before(byte[] name) {
        return isOpen() || Arrays.compareUnsigned(name, high) < 0 ? new NameRange(low, name) : this;
    }

    /** Returns the part of this range at or below a name. */
    public NameRange through(byte[] name) {
        return before(Arrays.copyOf(name, name.length + 1));
    }

    public boolean isOpen() {
        return high.length == 0;
    }

    public boolean isEmpty() {
        return !isOpen() && Arrays.compareUnsigned(low, high) >= 0;
    }
}
