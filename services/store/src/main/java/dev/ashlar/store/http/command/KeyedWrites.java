package dev.ashlar.store.http.command;

import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.api.StoreStart;
import dev.ashlar.store.forward.RequestDeadlines;
import dev.ashlar.store.forward.command.Attempt;
import dev.ashlar.store.forward.command.CommandCall;
import dev.ashlar.store.http.JsonFields;

/**
 * What all routes do for a write with an idempotency key: they note its arrival, and recognize a <b>replay</b>, which
 * asks for the stored response only. A replay is marked in the JSON body if there is one, and otherwise in the query,
 * since those are the places where release 0.7.0 refuses an unknown name. On event loops.
 */
@Singleton
public class KeyedWrites {
    /** Name of the parameter and of the field. */
    public static final String REPLAY = "replay";

    private final StoreStart start;
    private final RequestDeadlines deadlines;

    @Inject
    KeyedWrites(StoreStart start, RequestDeadlines deadlines) {
        this.start = start;
        this.deadlines = deadlines;
    }

    /** Whether a request without a JSON body is a replay. Throws if it is one that cannot be served. */
    public boolean isReplay(HttpServerRequest request, QueryString query) {
        return checked(request, query.flag(REPLAY));
    }

    /** Whether a request with a JSON body is a replay. Throws if it is one that cannot be served. */
    boolean isReplay(HttpServerRequest request, JsonFields body) {
        return checked(request, body.isTrue(REPLAY));
    }

    /** Refuses the parameter for a call with a JSON body, which would otherwise ignore it and write. */
    static void refuseParameter(HttpServerRequest request) {
        if (QueryString.findFlag(request.query(), REPLAY)) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "this call has no parameter 'replay'. Nothing was changed; put \"replay\": true into its body");
        }
    }

    private boolean checked(HttpServerRequest request, boolean isReplay) {
        if (isReplay) {
            if (RouteSupport.idempotencyKey(request).isEmpty()) {
                throw new ApiException(
                        ErrorCode.INVALID_ARGUMENT, "a replay needs the write's Idempotency-Key. Nothing was changed");
            }
            start.requireFormat(DataDirectory.FORMAT_5, "a replay");
        }
        return isReplay;
    }

    /** Whether a batch may have an idempotency key of its own. */
    boolean takesBatches() {
        return start.hasFormat(DataDirectory.FORMAT_5);
    }

    /** Throws unless {@link #takesBatches}. */
    void requireBatches() {
        start.requireFormat(DataDirectory.FORMAT_5, "a batch with an Idempotency-Key");
    }

    /** Returns the call with its {@link Attempt}, if it has an idempotency key. Its request has just been read. */
    public CommandCall arrived(CommandCall call, boolean isReplay) {
        return call.idempotencyKey().isEmpty() ? call : call.as(new Attempt(isReplay, deadlines.arrivalNanos()));
    }
}
