package dev.ashlar.store.kv;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What both APIs must say about one set of keys, as a map and two lists of events. Names and values are Latin-1 text. */
final class TwoApisModel {
    /** A key as it is now. */
    record Key(
            String value,
            String type,
            long expiresAtMs,
            long lease,
            long etag,
            long createEtag,
            long mod,
            long create,
            long version) {}

    final TreeMap<String, Key> keys = new TreeMap<>();

    /** End of each lease. */
    final Map<Long, Long> leases = new TreeMap<>();

    /** Events of {@code /v1/kv}: the one of revision n is at n - 1. */
    final List<String> kvEvents = new ArrayList<>();

    /** Events of etcd's API, by revision. */
    final TreeMap<Long, List<String>> etcdEvents = new TreeMap<>();

    /** The keys at each revision of etcd's API. */
    final Map<Long, List<String>> past = new HashMap<>();

    long revision = 1;

    static boolean isText(String name) {
        return name.chars().allMatch(c -> c < 0x80);
    }

    long etag() {
        return kvEvents.size();
    }

    long etagOf(String name) {
        return keys.containsKey(name) ? keys.get(name).etag() : 0;
    }

    void put(String name, String value, String type, long expiresAtMs, long lease) {
        Key old = keys.get(name);
        long etag = etag() + (isText(name) ? 1 : 0);
        Key now = new Key(
                value,
                type,
                expiresAtMs,
                lease,
                etag,
                old == null ? etag : old.createEtag(),
                revision + 1,
                old == null ? revision + 1 : old.create(),
                old == null ? 1 : old.version() + 1);
        keys.put(name, now);
        if (isText(name)) {
            kvEvents.add("PUT " + item(name, now, expiresAtMs));
        }
        event("PUT " + keyValue(name, now), name, old);
    }

    void delete(String name) {
        Key old = keys.remove(name);
        if (old != null) {
            if (isText(name)) {
                kvEvents.add("DELETE " + name);
            }
            event("DELETE " + keyValue(name, "", revision + 1, 0, 0, 0), name, old);
        }
    }

    private void event(String event, String name, Key old) {
        etcdEvents
                .computeIfAbsent(revision + 1, none -> new ArrayList<>())
                .add(event + (old == null ? "" : " after " + keyValue(name, old)));
    }

    /** One command is one revision, if it has changed anything. */
    void endCommand() {
        if (etcdEvents.containsKey(revision + 1)) {
            past.put(++revision, keyValues());
        }
    }

    List<String> keyValues() {
        return keys.entrySet().stream()
                .map(key -> keyValue(key.getKey(), key.getValue()))
                .toList();
    }

    /** The items of {@code /v1/kv}, which expire with their ttl or their lease. */
    List<String> items() {
        return keys.keySet().stream()
                .filter(TwoApisModel::isText)
                .map(this::item)
                .toList();
    }

    String item(String name) {
        Key key = keys.get(name);
        return key == null ? "absent" : item(name, key, key.lease() == 0 ? key.expiresAtMs() : leases.get(key.lease()));
    }

    private static String item(String name, Key key, long expiresAtMs) {
        return item(name, key.value(), key.type(), key.etag(), key.createEtag(), expiresAtMs);
    }

    static String item(String name, String value, String type, long etag, long createEtag, long expiresAtMs) {
        return name + "=" + digest(value) + " " + type + " etag " + etag + " since " + createEtag + " until "
                + expiresAtMs;
    }

    static String keyValue(String name, Key key) {
        return keyValue(name, key.value(), key.mod(), key.create(), key.version(), key.lease());
    }

    static String keyValue(String name, String value, long mod, long create, long version, long lease) {
        return name + "=" + digest(value) + " mod " + mod + " create " + create + " version " + version + " lease "
                + lease;
    }

    private static String digest(String value) {
        return value.length() + ":" + value.hashCode();
    }
}
