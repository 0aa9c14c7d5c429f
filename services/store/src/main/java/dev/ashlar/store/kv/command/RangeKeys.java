package dev.ashlar.store.kv.command;

import java.util.List;

import dev.ashlar.store.kv.row.Keys;

/**
 * Keys for one part of a range deletion.
 *
 * @param keys in their order; each is deleted only if nobody has written it since
 * @param boundary revision of the shard when the search for the first part began; keys that were written later stay
 * @param lastKey key after which the next part begins; empty when the range is finished
 */
public record RangeKeys(List<KvCommand.DeleteKeys.Key> keys, long boundary, String lastKey) {
    /** One deletion for each key that {@code /v1/kv} can name. */
    public List<KvCommand.Delete> deletions() {
        return keys.stream()
                .filter(key -> !Keys.nameOf(key.name()).isEmpty())
                .map(key -> new KvCommand.Delete(Keys.nameOf(key.name()), new Precondition.AtRevision(key.revision())))
                .toList();
    }
}
