package dev.ashlar.raft.transport;

import java.util.concurrent.atomic.AtomicLong;

import io.vertx.core.Vertx;

import dev.ashlar.common.dns.Names;
import dev.ashlar.raft.HostOptions;

/** Shared objects of the parts of one transport. {@code incarnation} is the one that handshakes show. */
record Local(
        Vertx vertx,
        HostOptions options,
        AtomicLong incarnation,
        PeerHandler handler,
        Timings timings,
        Names names,
        IncarnationGuard guard,
        Counters counters,
        LogLimiter logLimiter) {}
