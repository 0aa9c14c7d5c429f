/**
 * Runs MicroRaft: one {@link dev.ashlar.raft.engine.Engine} per process runs the nodes of all groups on one thread.
 *
 * <ol>
 *   <li>A turn runs the queued tasks (messages, commands, completed syncs) and the due timers, proposes the commands of
 *       clients, makes applied entries visible, sends messages, and passes everything that was appended to the sync
 *       thread: one write and one fdatasync for all groups.
 *   <li>Turns continue while a sync runs. Every write to the log has the <em>number of the sync</em> that makes it
 *       durable. A message that confirms something (an accepted entry, a vote, any new term) waits until that sync has
 *       completed. Append requests leave before the leader's own sync; the leader counts its own copy only after its
 *       sync.
 *   <li>A quorum confirms each linearizable read, without a clock ({@link dev.ashlar.raft.engine.Confirmations}).
 *   <li>{@link dev.ashlar.raft.engine.Admission} says which messages reach MicroRaft, and
 *       {@link dev.ashlar.raft.engine.Eligibility} whether a replica may campaign or vote.
 *   <li>Turns also continue while the apply thread applies a heavy entry ({@link dev.ashlar.raft.engine.Applier}).
 *   <li>Snapshots are marks in the log. Their files are created when a follower needs them, and streamed on a
 *       connection of their own.
 * </ol>
 *
 * <p>MicroRaft's clock runs faster than real time, because its settings are in whole seconds and Ashlar's in
 * milliseconds ({@link dev.ashlar.raft.engine.Timing}). Only this package and {@code wire} use MicroRaft.
 */
package dev.ashlar.raft.engine;
