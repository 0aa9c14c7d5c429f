package dev.ashlar.cli.migrate;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.common.protobuf.ProtoReader;

import static dev.ashlar.common.protobuf.ProtoWriter.field;
import static dev.ashlar.common.protobuf.ProtoWriter.joined;
import static dev.ashlar.common.protobuf.ProtoWriter.number;

/** A version of a key: the message {@code KeyValue} of etcd's API. */
record KeyValue(byte[] key, long createRevision, long modRevision, long version, byte[] value, long lease) {
    static KeyValue read(ProtoReader message) throws IOException {
        return new KeyValue(
                message.bytes(1),
                message.number(2),
                message.number(3),
                message.number(4),
                message.bytes(5),
                message.number(6));
    }

    byte[] encoded() {
        return joined(
                field(1, key),
                number(2, createRevision),
                number(3, modRevision),
                number(4, version),
                field(5, value),
                number(6, lease));
    }

    int bytes() {
        return key.length + value.length;
    }

    /** The key in printable, shortened form, for messages. */
    String name() {
        return ValuePreview.of(key);
    }

    /** Compares this etcd key with its migrated copy {@code other}, and names the first field that differs, if any. */
    Optional<String> difference(KeyValue other) {
        if (!Arrays.equals(value, other.value)) {
            return Optional.of("value");
        }
        if (createRevision != other.createRevision || modRevision != other.modRevision) {
            return Optional.of("revision");
        }
        if (version != other.version) {
            return Optional.of("version");
        }
        return lease == other.lease ? Optional.empty() : Optional.of("lease");
    }
}
