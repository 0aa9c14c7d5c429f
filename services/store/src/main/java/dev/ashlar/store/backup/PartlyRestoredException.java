package dev.ashlar.store.backup;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;

/** Refusal of a backup that would contain keyspaces whose restore is unfinished. */
final class PartlyRestoredException extends ApiException {
    private static final long serialVersionUID = 1;

    private final String keyspaces;

    PartlyRestoredException(String detail, String keyspaces) {
        super(ErrorCode.CONFLICT, detail);
        this.keyspaces = keyspaces;
    }

    /** The keyspaces to exclude, separated by commas. */
    String keyspaces() {
        return keyspaces;
    }
}
