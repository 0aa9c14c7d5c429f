package dev.ashlar.etcd.server;

import java.io.IOException;

import com.google.protobuf.ByteString;
import io.vertx.core.Future;

import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.mvcc.EncodedRange;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.RangeOptions;

/**
 * Cursor over the keys of a range in their order, in parts of about a mebibyte. All parts are read at the revision of the
 * first one. Belongs to one event loop.
 */
final class RangeParts {
    private final Backend backend;
    private final Caller caller;
    private final RangeRequest.Builder rest;
    private long keysLeft;
    private boolean hasMore = true;

    RangeParts(Backend backend, Caller caller, RangeRequest request) {
        this.backend = backend;
        this.caller = caller;
        this.rest = request.toBuilder();
        this.keysLeft = RangeOptions.limit(request);
    }

    boolean hasNext() {
        return hasMore && keysLeft > 0;
    }

    /** Whether keys follow the parts so far, even if they are beyond the limit. */
    boolean hasMore() {
        return hasMore;
    }

    Future<EncodedRange> next() {
        return backend.part(rest.setLimit(keysLeft).build(), caller).map(this::advance);
    }

    private EncodedRange advance(ByteString response) {
        try {
            EncodedRange part = EncodedRange.of(response);
            keysLeft -= part.keys();
            hasMore = part.rest().getMore();
            rest.setKey(part.nextKey());
            if (rest.getRevision() <= 0) {
                rest.setRevision(part.rest().getHeader().getRevision());
            }
            return part;
        } catch (IOException broken) {
            throw EtcdError.UNREADABLE.exception();
        }
    }
}
