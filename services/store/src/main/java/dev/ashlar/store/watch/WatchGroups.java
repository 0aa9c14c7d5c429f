package dev.ashlar.store.watch;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The feed's groups of watches, indexed by key and prefix. An event costs one lookup for each length of a watched text, whatever
 * the number of groups. Belongs to the feed's thread.
 */
final class WatchGroups {
    private final Map<Filter, WatchGroup> byFilter = new HashMap<>();

    /** Groups by the length of their filter's text, and by that text. */
    private final NavigableMap<Integer, Map<String, List<WatchGroup>>> byText = new TreeMap<>();

    /** The group with a filter, which is created if there is none. */
    WatchGroup of(Filter filter) {
        return byFilter.computeIfAbsent(filter, first -> {
            WatchGroup group = new WatchGroup(filter);
            byText.computeIfAbsent(filter.text().length(), length -> new HashMap<>())
                    .computeIfAbsent(filter.text(), text -> new ArrayList<>(1))
                    .add(group);
            return group;
        });
    }

    /** The groups whose key or prefix is the beginning of a key. No others can want its events. */
    List<WatchGroup> candidates(String key) {
        List<WatchGroup> found = new ArrayList<>();
        byText.headMap(key.length(), true)
                .forEach((length, groups) -> found.addAll(groups.getOrDefault(key.substring(0, length), List.of())));
        return found;
    }

    Collection<WatchGroup> all() {
        return Collections.unmodifiableCollection(byFilter.values());
    }

    boolean isEmpty() {
        return byFilter.isEmpty();
    }

    void removeEmpty() {
        List.copyOf(all()).forEach(this::removeIfEmpty);
    }

    /** Does nothing for a group that was removed before. */
    void removeIfEmpty(WatchGroup group) {
        if (group.size() > 0 || !byFilter.remove(group.filter(), group)) {
            return;
        }
        String text = group.filter().text();
        Map<String, List<WatchGroup>> sameLength = byText.get(text.length());
        sameLength.get(text).remove(group);
        sameLength.remove(text, List.of());
        byText.remove(text.length(), Map.of());
    }

    void clear() {
        byFilter.clear();
        byText.clear();
    }
}
