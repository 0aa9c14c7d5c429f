/**
 * Data formats 1 to 3, and the migration from them. {@link dev.ashlar.store.legacy.Formats1To3} is the entry; the key table of
 * format 4 imports nothing from here.
 *
 * <p><b>This package is frozen.</b> The logs of old disks, and of shards that 0.7.0 leads, have such entries, and every
 * replica must get the same bytes from them, faults included. {@code PinnedApplyTest} holds it to that, and with it the
 * readers of {@link dev.ashlar.mvcc} that it uses. No client is served in these formats.
 */
package dev.ashlar.store.legacy;
