package dev.ashlar.store.etcd.admin;

import com.google.protobuf.Descriptors.Descriptor;
import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.access.load.ConnectionMemory;
import dev.ashlar.access.load.MemoryWait;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.etcd.proto.StateOuterClass;
import dev.ashlar.etcd.server.FieldCount;

/** The memory for the parsed form of a body with many small messages, such as the rows of a backup. */
public final class ParsedBodies {
    /** A part of a backup with the shortest possible keys has about 150,000. */
    private static final int OBJECTS_MAX = 200_000;

    private static final int OBJECT_BYTES = 80;

    private ParsedBodies() {}

    /** The description of a message of the data format. A message's own one needs reflection. */
    public static Descriptor type(String name) {
        return StateOuterClass.getDescriptor().findMessageTypeByName(name);
    }

    /** Reserves the memory until the request ends, or throws an {@link ApiException}. */
    public static void reserve(HttpServerRequest request, FieldCount count) {
        if (count.objects() > OBJECTS_MAX) {
            throw new ApiException(
                    ErrorCode.VALUE_TOO_LARGE,
                    "the body has more than " + OBJECTS_MAX + " fields. Nothing was changed; send it in smaller parts");
        }
        ConnectionMemory memory = ConnectionMemory.of(request);
        memory.holdUntilEnd(memory.account()
                .tryReserve(Resource.REQUEST_BYTES, (long) OBJECT_BYTES * count.objects())
                .orElseThrow(MemoryWait::refusal));
    }
}
