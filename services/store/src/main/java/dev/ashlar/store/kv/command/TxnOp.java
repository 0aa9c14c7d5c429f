package dev.ashlar.store.kv.command;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.store.kv.row.Keys;

/** One step of a transaction. The constructors check the limits and throw {@link ApiException}. */
public sealed interface TxnOp {
    /** Key that the step reads or writes. */
    String key();

    /** Reads a key as the previous steps have left it. */
    record Get(String key) implements TxnOp {
        public Get {
            Keys.check(key);
        }
    }

    /** Writes a key, without a precondition of its own. */
    record Put(KvCommand.Put put) implements TxnOp {
        @Override
        public String key() {
            return put.key();
        }
    }

    /** Deletes a key. A missing key is no failure. */
    record Delete(String key) implements TxnOp {
        public Delete {
            Keys.check(key);
        }
    }
}
