package dev.ashlar.etcd.server;

import java.io.IOException;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;

/**
 * Count of the fields of encoded messages, taken before they are parsed. An empty field takes two bytes in a request and a
 * hundred on the heap, so the size of a request alone does not bound the memory and the time of parsing it.
 */
public final class FieldCount {
    /** As deep as protobuf's own parser goes. */
    static final int DEPTH_MAX = 100;

    private final int fieldsMax;
    private int fields;
    private int objects;

    /** @param fieldsMax number of fields beyond which the count ends */
    public FieldCount(int fieldsMax) {
        this.fieldsMax = fieldsMax;
    }

    /** Adds a message. Throws when it is malformed. */
    public FieldCount add(CodedInputStream message, Descriptor type) throws IOException {
        objects++;
        count(message, type, 0);
        return this;
    }

    /** Whether there are too many fields. Each byte of a packed field counts as one. */
    boolean isExceeded() {
        return fields > fieldsMax;
    }

    /** The messages, and their fields that become objects: all but the known numbers. */
    public int objects() {
        return objects;
    }

    private int nextTag(CodedInputStream in) throws IOException {
        return isExceeded() ? 0 : in.readTag();
    }

    private void count(CodedInputStream in, Descriptor type, int depth) throws IOException {
        for (int tag = nextTag(in); tag != 0; tag = nextTag(in)) {
            int wireType = WireFormat.getTagWireType(tag);
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            boolean isDelimited = field != null && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            fields++;
            objects += isDelimited
                            || field == null
                            || wireType != field.getLiteType().getWireType()
                    ? 1
                    : 0;
            if (wireType == WireFormat.WIRETYPE_START_GROUP || depth > DEPTH_MAX) {
                throw new IOException("no request has groups, or is nested so deeply");
            } else if (isDelimited && field.getType() == FieldDescriptor.Type.MESSAGE) {
                int outer = in.pushLimit(in.readRawVarint32());
                count(in, field.getMessageType(), depth + 1);
                in.popLimit(outer);
            } else if (isDelimited && field.isPackable()) {
                int length = in.readRawVarint32();
                in.skipRawBytes(length);
                fields += length;
            } else {
                in.skipField(tag);
            }
        }
    }
}
