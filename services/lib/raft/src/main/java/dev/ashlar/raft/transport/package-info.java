/**
 * TCP transport between the processes of a cluster, for opaque frames of the engine and for streams of snapshot files.
 * The engine owns a {@link dev.ashlar.raft.transport.PeerTransport}. The transport does not interpret frames and never
 * repeats one: a frame that cannot be sent is dropped, since Raft sends it again.
 *
 * <p>The protocol, with big-endian numbers. A process dials every peer to which it sends:
 *
 * <ol>
 *   <li>Dialling side: {@code "ASHLPEER"}, u16 major, u16 minor, u16 length, body, u32 CRC32C of everything before.
 *       Body: u8 purpose (0 frames, 1 snapshot), i64 incarnation, cluster id, own node id, intended node id, each text
 *       as u8 length and UTF-8. Then the proof, the promise and the sender: see {@code Handshake}.
 *   <li>Accepting side: the same envelope; body: u8 accepted, i64 incarnation, reason. A wrong magic gets no response.
 *   <li>Frames: u32 length, u32 CRC32C of the payload, payload. The dialling side sends pings with a length of 0, and
 *       the other side responds with a length of 0. Either side closes the connection after 15 s without data.
 *   <li>Snapshot: records of u8 type, u32 length, u32 CRC32C, payload. The dialling side sends {@code H+ Q}. The
 *       response is {@code O}, {@code F C* E} for each file, then {@code D}, or {@code X} with a reason at any point. See
 *       {@code SnapshotWire}.
 * </ol>
 *
 * <p>{@code Acceptor} and {@code IncarnationGuard} decide which processes are admitted (S5). Every length is checked
 * before it is used (S8).
 */
package dev.ashlar.raft.transport;
