package dev.ashlar.store.backup;

import io.vertx.core.Context;
import io.vertx.core.http.HttpClientResponse;

/** The response of a shard's leader, as a stream that blocks. */
final class RemoteSection extends BlockingBody {
    static final int CHUNK_BYTES_MAX = 64 << 10;

    private static final int WINDOW_CHUNKS = 16;

    private final HttpClientResponse response;
    private final Context context;

    /** On the event loop of the response, before anything of its body has come. */
    RemoteSection(HttpClientResponse response, Context context) {
        super(response, context, "the leader", WINDOW_CHUNKS);
        this.response = response;
        this.context = context;
    }

    int status() {
        return response.statusCode();
    }

    @Override
    public void close() {
        if (!hasEnded()) {
            context.runOnContext(now -> response.request().reset());
        }
    }
}
