/**
 * Data formats 1 to 3, and the migration from them. {@link dev.ashlar.store.legacy.Formats1To3} is the entry; the key table of
 * format 4 imports nothing from here.
 *
 * <p><b>This package is frozen.</b> Until {@code ashlar finalize}, stores of an older release apply the same log, so every entry
 * must give the same bytes as there, faults included. {@code PinnedApplyTest} holds it to that, and with it the readers of
 * {@link dev.ashlar.mvcc} that it uses.
 *
 * <p>{@code store.etcd.local.KeysJoin} is also only for format 3. It submits commands to a replica, and replicas use this package,
 * so it cannot be here.
 */
package dev.ashlar.store.legacy;
