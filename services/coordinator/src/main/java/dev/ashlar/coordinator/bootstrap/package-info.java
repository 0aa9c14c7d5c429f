/**
 * Formation of the coordinators' group from N coordinators with empty disks, and discovery of its members later.
 *
 * <p>{@link dev.ashlar.coordinator.bootstrap.Bootstrap} decides from the status that each coordinator reports ({@code
 * GET /internal/v1/bootstrap}). {@link dev.ashlar.coordinator.bootstrap.FormationFile} stores the decision before the
 * process acts on it. A process decides once per disk: the stored decision is final. The cases:
 *
 * <ul>
 *   <li>All N disks are empty, and all N coordinators see that: each computes the same sorted ids, hence the same
 *       cluster id and replica numbers.
 *   <li>A forms the group and is killed before B has decided: B sees A's list with its own id and forms the group with
 *       it. While A is down, B waits, since not all N answer.
 *   <li>A is killed before its file is complete: its disk is still empty, and A decides again. Killed after that, A
 *       continues with the file.
 *   <li>C loses its disk between A's decision and B's: A's list has C's old id. B sees A's list and takes it over; the
 *       new C is not in the list and joins the group as a new member. If B asked A just before A decided, B may form a
 *       group with C's new id: the cluster ids differ, the two groups refuse each other, and only one of them can have
 *       a majority, since each disk belongs to one list. To make this less likely, a decision to form a new group must
 *       be made twice in a row.
 *   <li>A coordinator with an empty disk finds an existing group: it joins as a new member, and never counts as the
 *       voter that its name had before (S5).
 *   <li>That group loses all its disks before it has sent the new member an entry: the member gives up its own disk, which has
 *       no entry, and all N form a new group.
 *   <li>The values of {@code expect} differ, a list lacks this process, or two processes have one name: the coordinator
 *       waits and reports the reason.
 * </ul>
 *
 * <p>The package {@code boot} calls this one. It never speaks Raft.
 */
package dev.ashlar.coordinator.bootstrap;
