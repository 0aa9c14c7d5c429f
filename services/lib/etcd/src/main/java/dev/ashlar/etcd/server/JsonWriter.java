package dev.ashlar.etcd.server;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;

/**
 * Converts an encoded response to JSON in one pass, as protobuf's {@code JsonFormat} would. That class needs the parsed message
 * and the text in several copies, about ten times the size of the response. The elements of a repeated field must be adjacent.
 */
final class JsonWriter {
    private static final JsonFactory FACTORY = new JsonFactory();

    private final byte[] encoded;
    private final CodedInputStream in;
    private final JsonGenerator out;

    private JsonWriter(byte[] encoded, JsonGenerator out) {
        this.encoded = encoded;
        this.in = CodedInputStream.newInstance(encoded);
        this.out = out;
    }

    /** The JSON text in UTF-8, in parts of a few kilobytes. */
    static List<byte[]> parts(byte[] encoded, Descriptor type) {
        List<byte[]> parts = new ArrayList<>();
        OutputStream collector = new OutputStream() {
            @Override
            public void write(int one) {
                parts.add(new byte[] {(byte) one});
            }

            @Override
            public void write(byte[] bytes, int from, int length) {
                parts.add(Arrays.copyOfRange(bytes, from, from + length));
            }
        };
        write(encoded, type, collector);
        return parts;
    }

    static void write(byte[] encoded, Descriptor type, OutputStream to) {
        try (JsonGenerator out = FACTORY.createGenerator(to)) {
            new JsonWriter(encoded, out).message(type);
        } catch (IOException broken) {
            throw new UncheckedIOException("a response cannot be read", broken);
        }
    }

    private void message(Descriptor type) throws IOException {
        out.writeStartObject();
        int previous = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null) {
                in.skipField(tag);
                continue;
            }
            if (field.getNumber() != previous || !field.isRepeated()) {
                previous = field.getNumber();
                endArray();
                out.writeFieldName(field.getName());
                if (field.isRepeated()) {
                    out.writeStartArray();
                }
            }
            value(field);
        }
        endArray();
        out.writeEndObject();
    }

    private void endArray() throws IOException {
        if (out.getOutputContext().inArray()) {
            out.writeEndArray();
        }
    }

    private void value(FieldDescriptor field) throws IOException {
        switch (field.getType()) {
            case INT64 -> out.writeString(Long.toString(in.readInt64()));
            case UINT64 -> out.writeString(Long.toUnsignedString(in.readUInt64()));
            case INT32 -> out.writeNumber(in.readInt32());
            case UINT32 -> out.writeNumber(Integer.toUnsignedLong(in.readUInt32()));
            case BOOL -> out.writeBoolean(in.readBool());
            case STRING -> out.writeString(in.readString());
            case BYTES -> {
                int length = in.readRawVarint32();
                out.writeBinary(encoded, in.getTotalBytesRead(), length);
                in.skipRawBytes(length);
            }
            case ENUM -> {
                int number = in.readEnum();
                EnumValueDescriptor known = field.getEnumType().findValueByNumber(number);
                if (known == null) {
                    out.writeNumber(number);
                } else {
                    out.writeString(known.getName());
                }
            }
            case MESSAGE -> {
                int outer = in.pushLimit(in.readRawVarint32());
                message(field.getMessageType());
                in.popLimit(outer);
            }
            default -> throw new IOException("no response of etcd's API has a field like " + field.getFullName());
        }
    }
}
