package dev.ashlar.common.protobuf;

import java.io.IOException;

import static dev.ashlar.common.protobuf.ProtoWriter.flag;
import static dev.ashlar.common.protobuf.ProtoWriter.joined;
import static dev.ashlar.common.protobuf.ProtoWriter.number;
import static dev.ashlar.common.protobuf.ProtoWriter.text;

/**
 * How a store would serve etcd's clients in a keyspace, which need not exist yet: the response to {@code POST
 * /v1/keyspaces/{name}/copy?check=true}.
 *
 * @param clusterId as etcd's API of this cluster reports it
 * @param endpoint the URL for clients; empty if etcd's API is off
 * @param unknownHost the host name for clients, unless it is known to resolve
 * @param hasToken whether a token other than those of the cluster's administrators and Jobs is valid in the keyspace
 * @param spareBytes free disk space beyond that at which the store refuses writes
 * @param isCompacted whether the keyspace has automatic compaction
 */
public record KeyspaceSetup(
        long clusterId,
        boolean isOnKubernetes,
        String endpoint,
        String unknownHost,
        boolean needsToken,
        boolean hasToken,
        long spareBytes,
        boolean isCompacted) {
    public static KeyspaceSetup read(ProtoReader message) throws IOException {
        return new KeyspaceSetup(
                message.number(1),
                message.flag(2),
                message.text(3),
                message.text(4),
                message.flag(5),
                message.flag(6),
                message.number(7),
                message.flag(8));
    }

    public byte[] encoded() {
        return joined(
                number(1, clusterId),
                flag(2, isOnKubernetes),
                text(3, endpoint),
                text(4, unknownHost),
                flag(5, needsToken),
                flag(6, hasToken),
                number(7, spareBytes),
                flag(8, isCompacted));
    }
}
