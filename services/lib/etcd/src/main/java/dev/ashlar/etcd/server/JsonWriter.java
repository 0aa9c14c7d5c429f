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

    private final Descriptor responseType;
    private final JsonGenerator out;
    /** The text that {@link #add} has not returned yet. */
    private final List<byte[]> text;

    private byte[] encoded;
    private CodedInputStream in;
    /** Number of the response's last field so far. */
    private int lastField;

    private JsonWriter(Descriptor responseType, OutputStream to, List<byte[]> text) {
        this.responseType = responseType;
        this.text = text;
        try {
            out = FACTORY.createGenerator(to);
            out.writeStartObject();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** A writer for a response whose fields come in several parts. One thread at a time. */
    static JsonWriter ofParts(Descriptor type) {
        List<byte[]> text = new ArrayList<>();
        OutputStream collector = new OutputStream() {
            @Override
            public void write(int one) {
                text.add(new byte[] {(byte) one});
            }

            @Override
            public void write(byte[] bytes, int from, int length) {
                text.add(Arrays.copyOfRange(bytes, from, from + length));
            }
        };
        return new JsonWriter(type, collector, text);
    }

    /** The JSON text in UTF-8, in parts of a few kilobytes. */
    static List<byte[]> parts(byte[] encoded, Descriptor type) {
        return ofParts(type).add(encoded, true);
    }

    static void write(byte[] encoded, Descriptor type, OutputStream to) {
        new JsonWriter(type, to, List.of()).convert(encoded, true);
    }

    /** Converts further whole fields. Returns the next text in UTF-8, in parts of a few kilobytes. */
    List<byte[]> add(byte[] fields, boolean isLast) {
        convert(fields, isLast);
        List<byte[]> next = List.copyOf(text);
        text.clear();
        return next;
    }

    private void convert(byte[] fields, boolean isLast) {
        encoded = fields;
        in = CodedInputStream.newInstance(fields);
        try {
            lastField = fields(responseType, lastField);
            if (isLast) {
                endMessage();
                out.close();
            }
        } catch (IOException broken) {
            throw new UncheckedIOException("a response cannot be read", broken);
        } finally {
            // A writer may wait long for its next part.
            encoded = null;
            in = null;
        }
    }

    /** Writes the fields that follow the field with the number {@code before}. Returns the number of the last one. */
    private int fields(Descriptor type, int before) throws IOException {
        int previous = before;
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
        return previous;
    }

    private void endMessage() throws IOException {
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
                out.writeStartObject();
                fields(field.getMessageType(), 0);
                endMessage();
                in.popLimit(outer);
            }
            default -> throw new IOException("no response of etcd's API has a field like " + field.getFullName());
        }
    }
}
