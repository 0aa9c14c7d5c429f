package dev.ashlar.store.http.command;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.access.filter.Permission;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.store.api.AccessRoute;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.forward.command.CommandCall;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.command.TxnOp;

/**
 * Enforces the value size limit, {@code ASHLAR_VALUE_BYTES_MAX}, on transactions and batches; a single put is checked
 * while its body is read. The check runs before a command enters the Raft log and not when it is applied, so replicas
 * that are configured with different limits cannot diverge.
 */
@Singleton
class ValueLimit {
    /**
     * The first bytes of every batch request that the restore tool sends ({@code KeyWriter}). Restores are exempt from
     * the value size limit, and these bytes identify those that lack {@code ?restore=true}. The tool
     * omits the parameter when it restores only a key prefix: a full restore blocks all other writes,
     * and the parameter would bypass that block.
     */
    private static final byte[] RESTORE_BODY = "{\"items\":[{\"value\":\"".getBytes(StandardCharsets.US_ASCII);

    private final int bytesMax;
    private final AccessRoute access;

    @Inject
    ValueLimit(StoreConfig config, AccessRoute access) {
        this.bytesMax = config.valueBytesMax();
        this.access = access;
    }

    /**
     * Throws an {@link ApiException} if the command writes a value above the size limit. The limit does not apply to
     * the values in a transaction's comparisons.
     */
    void check(KvCommand command) {
        if (command instanceof KvCommand.Put put && put.value().length > bytesMax) {
            throw new ApiException(
                    ErrorCode.VALUE_TOO_LARGE,
                    "the value of '" + put.key() + "' has more than " + bytesMax
                            + " bytes, which is the limit. Nothing was changed");
        }
        if (command instanceof KvCommand.Txn txn) {
            txn.then().forEach(this::check);
            txn.otherwise().forEach(this::check);
        }
    }

    private void check(TxnOp op) {
        if (op instanceof TxnOp.Put(KvCommand.Put put)) {
            check(put);
        }
    }

    /**
     * Whether a batch is exempt from the value size limit because it restores a backup, whose values may predate a
     * lower limit. The batch must be marked as a restore, come from an administrator, and only create keys.
     */
    boolean exempts(HttpServerRequest request, byte[] body, List<CommandCall> items) {
        int compared = Math.min(body.length, RESTORE_BODY.length);
        boolean isMarked = QueryString.findFlag(request.query(), "restore")
                || Arrays.equals(body, 0, compared, RESTORE_BODY, 0, RESTORE_BODY.length);
        return isMarked
                && items.stream().allMatch(item -> creates(item.command()))
                && access.permits(request, new Permission.Admin());
    }

    private static boolean creates(KvCommand command) {
        return command instanceof KvCommand.Put put
                && (put.precondition() instanceof Precondition.Absent
                        || put.precondition() instanceof Precondition.Restored);
    }
}
