package dev.ashlar.store.kv.command;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.kv.row.Keys;

/** Condition on one key. A transaction takes its first branch when all its conditions hold. */
public sealed interface TxnCompare {
    String key();

    /** Compares the revision of the key, or checks that the key is absent or present. */
    record Revision(String key, Precondition expected) implements TxnCompare {
        public Revision {
            Keys.check(key);
        }
    }

    /** Checks that the key exists and has exactly these bytes. */
    @SuppressWarnings("ArrayRecordComponent") // As in KvCommand.Put.
    record Value(String key, byte[] expected) implements TxnCompare {
        public Value {
            Keys.check(key);
            if (expected.length > Limits.VALUE_BYTES_MAX) {
                throw new ApiException(
                        ErrorCode.VALUE_TOO_LARGE,
                        "a value to compare with has at most " + Limits.VALUE_BYTES_MAX + " bytes");
            }
        }
    }
}
