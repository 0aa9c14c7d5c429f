package dev.ashlar.mvcc;

import com.google.protobuf.InvalidProtocolBufferException;

import dev.ashlar.etcd.proto.ChangesRequest;
import dev.ashlar.etcd.proto.ChangesResponse;
import dev.ashlar.etcd.proto.ResponseHeader;

/** Encoding of pages of changes between stores. */
public final class ForwardedChanges {
    private ForwardedChanges() {}

    public static ChangesRequest request(ChangeQuery query) {
        return ChangesRequest.newBuilder()
                .setRevision(query.revision())
                .setChange(query.change())
                .setPrevKv(query.prevKv())
                .setBytesMax(query.bytesMax())
                .setStrict(query.isStrict())
                .setContentTypes(query.contentTypes())
                .build();
    }

    public static byte[] response(Changes page) {
        return ChangesResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(page.to()))
                .setCompacted(page.compacted())
                .setUncleaned(page.compacted() - page.intact())
                .addAllEvents(page.events())
                .addAllContentTypes(page.contentTypes())
                .setNextChange(page.nextChange())
                .setPaged(true)
                .build()
                .toByteArray();
    }

    /** The page in a response. Throws an {@link EtcdException} when there is none. */
    public static Changes page(byte[] encoded) {
        try {
            ChangesResponse response = ChangesResponse.parseFrom(encoded);
            return new Changes(
                    response.getEventsList(),
                    response.getHeader().getRevision(),
                    response.getNextChange(),
                    response.getCompacted(),
                    response.getCompacted() - response.getUncleaned(),
                    response.getContentTypesList());
        } catch (InvalidProtocolBufferException broken) {
            throw EtcdError.UNREADABLE.exception();
        }
    }
}
