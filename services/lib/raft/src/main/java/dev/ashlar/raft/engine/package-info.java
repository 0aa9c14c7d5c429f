/**
 * Runs MicroRaft: one {@link dev.ashlar.raft.engine.Engine} per process runs the nodes of all groups on one thread.
 *
 * <ol>
 *   <li>The engine works in <em>turns</em>, the iterations of its loop. A turn runs the queued tasks (messages,
 *       commands, completed syncs) and the due timers, proposes the commands of clients, makes applied entries
 *       <em>visible</em> (writes them to the state, where readers see them), sends messages, and passes everything that
 *       was appended to the sync thread: one write and one fdatasync for all groups.
 *   <li>Turns continue while a sync runs. Every write to the log has the <em>number of the sync</em> that makes it
 *       durable. A message that confirms something (an accepted entry, a vote, any new term) waits until that sync has
 *       completed. Append requests leave before the leader's own sync; the leader counts its own copy only after its
 *       sync.
 *   <li>A quorum confirms each linearizable read, without a clock ({@link dev.ashlar.raft.engine.Confirmations}).
 *   <li>{@link dev.ashlar.raft.engine.Admission} says which messages reach MicroRaft, and
 *       {@link dev.ashlar.raft.engine.Eligibility} whether a replica may campaign or vote.
 *   <li>Turns also continue while the apply thread applies a heavy entry ({@link dev.ashlar.raft.engine.Applier}).
 *   <li>Taking a snapshot only writes a <em>snapshot mark</em> to the log: an index, a term and the members. The files
 *       of a snapshot are created when a follower needs them, and streamed on a connection of their own.
 * </ol>
 *
 * <p>In these comments, the <em>state</em> is a replica's {@link dev.ashlar.raft.StateMachine}, and to <em>touch</em> a
 * group is to include it in the end of the present turn. A message carries its sender's time, and may <em>echo</em> a
 * time that it has received from the peer. S1 to S10 are the promises in {@code docs/architecture.md}.
 *
 * <p>MicroRaft's clock runs faster than real time, because its settings are in whole seconds and Ashlar's in
 * milliseconds ({@link dev.ashlar.raft.engine.Timing}). Only this package and {@code wire} use MicroRaft.
 */
package dev.ashlar.raft.engine;
