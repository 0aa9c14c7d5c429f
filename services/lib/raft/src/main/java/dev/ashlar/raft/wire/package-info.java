/**
 * Encodes Raft messages and log entries. {@link dev.ashlar.raft.wire.Codec} converts MicroRaft's messages to frames and
 * back, {@link dev.ashlar.raft.wire.Operations} does the same for the content of log entries, and
 * {@link dev.ashlar.raft.wire.Entry} is a log entry that can drop its payload and read it from the log again.
 *
 * <p>A frame starts with an envelope: format (1 byte), group (4), sending replica (8), receiving replica (8), send time
 * (8) and echoed send time (8). The times are for confirmations and staleness, in nanoseconds of the sender's and the receiver's
 * monotonic clock. Then follow the kind of message (1) and its fields in fixed width. Numbers are big-endian. Malformed
 * data causes a {@link dev.ashlar.raft.wire.WireException}; decoding never allocates more than the length of the frame.
 *
 * <p>Called on the engine thread. The package has no state and uses neither network nor disk.
 */
package dev.ashlar.raft.wire;
