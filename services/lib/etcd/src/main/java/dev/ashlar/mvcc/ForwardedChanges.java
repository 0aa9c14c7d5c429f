package dev.ashlar.mvcc;

import java.util.List;

import com.google.protobuf.InvalidProtocolBufferException;

import dev.ashlar.etcd.proto.ChangesRequest;
import dev.ashlar.etcd.proto.ChangesResponse;
import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.ResponseHeader;

/** Encoding of pages of changes between stores. Either side may run version 0.1, which knows only whole revisions. */
public final class ForwardedChanges {
    /**
     * Limit for a revision that comes from a store of version 0.1, or goes to one. Such a revision is held in memory
     * whole. The limit is far below the 64 MiB beyond which that version leaves out previous values.
     */
    public static final int WHOLE_BYTES_MAX = 16 << 20;

    private ForwardedChanges() {}

    public static ChangesRequest request(ChangeQuery query) {
        return ChangesRequest.newBuilder()
                .setRevision(query.revision())
                .setChange(query.change())
                .setPrevKv(query.prevKv())
                .setBytesMax(query.bytesMax())
                .setStrict(query.isStrict())
                .build();
    }

    public static byte[] response(Changes page) {
        return ChangesResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(page.to()))
                .setCompacted(page.compacted())
                .setUncleaned(page.compacted() - page.intact())
                .addAllEvents(page.events())
                .setNextChange(page.nextChange())
                .setPaged(true)
                .build()
                .toByteArray();
    }

    /** The page in a response. Throws an {@link EtcdException} when there is none. */
    public static Changes page(ChangeQuery query, byte[] encoded) {
        if (encoded.length > WHOLE_BYTES_MAX) {
            throw EtcdError.REVISION_TOO_LARGE.exception();
        }
        try {
            ChangesResponse response = ChangesResponse.parseFrom(encoded);
            Changes sent = new Changes(
                    response.getEventsList(),
                    response.getHeader().getRevision(),
                    response.getNextChange(),
                    response.getCompacted(),
                    response.getCompacted() - response.getUncleaned());
            return response.getPaged() ? sent : cut(query, sent);
        } catch (InvalidProtocolBufferException broken) {
            throw EtcdError.UNREADABLE.exception();
        }
    }

    /**
     * Cuts the page for a query out of the whole revisions that version 0.1 sends. Relies on the changes of a revision
     * being numbered without gaps.
     */
    private static Changes cut(ChangeQuery query, Changes whole) {
        List<Event> events = whole.events();
        int begin = 0;
        while (begin < Math.min(query.change(), events.size()) && revisionOf(events.get(begin)) == query.revision()) {
            begin++;
        }
        long bytes = 0;
        for (int end = begin; end < events.size(); end++) {
            long revision = revisionOf(events.get(end));
            bytes += Changes.bytes(events.get(end));
            if ((bytes > query.bytesMax() && (query.isStrict() || end > begin))
                    || (query.change() > 0 && revision != query.revision())) {
                return Changes.before(
                        revision, end, events.subList(begin, end), query, whole.compacted(), whole.intact());
            }
        }
        return new Changes(
                List.copyOf(events.subList(begin, events.size())), whole.to(), 0, whole.compacted(), whole.intact());
    }

    private static long revisionOf(Event event) {
        return event.getKv().getModRevision();
    }
}
