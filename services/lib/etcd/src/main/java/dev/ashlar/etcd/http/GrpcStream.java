package dev.ashlar.etcd.http;

import java.util.function.Consumer;

/** What gRPC needs of a stream. */
public interface GrpcStream extends Exchange {
    void read(Consumer<Inbox> taker);

    void begin(HeaderBlock head);

    void end(HeaderBlock last);
}
