package dev.ashlar.mvcc;

/**
 * Request for one page of a keyspace's changes.
 *
 * @param revision first revision
 * @param change number of the change in that revision at which the page begins: 0, or {@link Changes#nextChange} of the
 *     page before
 * @param prevKv whether each event has the key's previous version
 * @param bytesMax limit for {@link Changes#bytes}
 * @param isStrict whether the page is empty when the first revision does not fit. Otherwise the page has a part of that
 *     revision: at least one event, whatever its size
 * @param contentTypes whether the page has {@link Changes#contentTypes}
 */
public record ChangeQuery(
        long revision, int change, boolean prevKv, int bytesMax, boolean isStrict, boolean contentTypes) {
    /** A request without content types, which etcd's API does not have. */
    public ChangeQuery(long revision, int change, boolean prevKv, int bytesMax, boolean isStrict) {
        this(revision, change, prevKv, bytesMax, isStrict, false);
    }
}
