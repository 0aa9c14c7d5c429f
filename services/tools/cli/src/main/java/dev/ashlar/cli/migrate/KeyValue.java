package dev.ashlar.cli.migrate;

import java.util.Arrays;
import java.util.Optional;

import com.google.protobuf.ByteString;

import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.etcd.proto.KeyValueOrBuilder;

/** A version of a key: the message {@code KeyValue} of etcd's API. */
record KeyValue(byte[] key, long createRevision, long modRevision, long version, byte[] value, long lease) {
    static KeyValue of(KeyValueOrBuilder message) {
        return new KeyValue(
                message.getKey().toByteArray(),
                message.getCreateRevision(),
                message.getModRevision(),
                message.getVersion(),
                message.getValue().toByteArray(),
                message.getLease());
    }

    dev.ashlar.etcd.proto.KeyValue message() {
        return dev.ashlar.etcd.proto.KeyValue.newBuilder()
                .setKey(ByteString.copyFrom(key))
                .setCreateRevision(createRevision)
                .setModRevision(modRevision)
                .setVersion(version)
                .setValue(ByteString.copyFrom(value))
                .setLease(lease)
                .build();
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
