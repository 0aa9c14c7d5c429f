package dev.ashlar.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Random transactions run between all reads of a cache. Each view must be a state that every shard has had. */
class MirrorTest {
    private static final int SHARDS = 2;
    private static final int KEYS = 8;

    private record Event(Change change, boolean isComplete) {}

    private final SortedMap<String, Entry> keys = new TreeMap<>();
    private final List<List<Map<String, Long>>> states = new ArrayList<>();
    private final List<List<Event>> undelivered = new ArrayList<>();
    private final long[] revisions = new long[SHARDS];
    private Random random;
    private boolean isKeyspace;

    /** In a keyspace a transaction takes one revision, and in /v1/kv one for each change. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyViewHasWholeTransactionsAndTheLastIsCurrent(boolean keyspace) {
        isKeyspace = keyspace;
        for (int seed = 0; seed < 3_000; seed++) {
            random = new Random(seed);
            follow("seed " + seed);
        }
    }

    private void follow(String seed) {
        keys.clear();
        states.clear();
        undelivered.clear();
        for (int shard = 0; shard < SHARDS; shard++) {
            states.add(new ArrayList<>(List.of(Map.of())));
            undelivered.add(new ArrayList<>());
        }
        write(6);
        undelivered.forEach(List::clear);
        List<Entry> list = new ArrayList<>();
        for (int key = 0; key < KEYS; key++) {
            write(2);
            Optional.ofNullable(keys.get(Integer.toString(key))).ifPresent(list::add);
        }
        write(3);
        Mirror mirror = new Mirror(list, List.copyOf(keys.values()), key -> {
            write(2);
            return Optional.ofNullable(keys.get(key));
        });
        write(4);

        int[] reached = new int[SHARDS];
        Optional<SortedMap<String, Entry>> last = Optional.empty();
        do {
            Optional<SortedMap<String, Entry>> view = mirror.nextView();
            for (int shard = 0; shard < SHARDS && view.isPresent(); shard++) {
                List<Map<String, Long>> later = states.get(shard)
                        .subList(reached[shard], states.get(shard).size());
                int found = later.indexOf(revisionsIn(view.get(), shard));
                assertThat(found).as(seed).isNotNegative();
                reached[shard] += found;
                last = view;
            }
        } while (deliverOne(mirror));

        assertThat(last).as(seed).contains(keys);
    }

    private boolean deliverOne(Mirror mirror) {
        List<List<Event>> waiting =
                undelivered.stream().filter(events -> !events.isEmpty()).toList();
        if (waiting.isEmpty()) {
            return false;
        }
        List<Event> events = waiting.get(random.nextInt(waiting.size()));
        Event event = events.removeFirst();
        // One mark may end several transactions.
        mirror.add(event.change(), event.isComplete() && (events.isEmpty() || random.nextInt(4) > 0));
        return true;
    }

    private void write(int bound) {
        for (int count = random.nextInt(bound); count > 0; count--) {
            int shard = random.nextInt(SHARDS);
            List<String> names = new ArrayList<>();
            for (int key = shard; key < KEYS; key += SHARDS) {
                names.add(Integer.toString(key));
            }
            Collections.shuffle(names, random);
            revisions[shard]++;
            for (int step = random.nextInt(3); step >= 0; step--) {
                String key = names.get(step);
                long revision = isKeyspace ? revisions[shard] : ++revisions[shard];
                Optional<Entry> entry = keys.containsKey(key) && random.nextBoolean()
                        ? Optional.empty()
                        : Optional.of(new Entry(key, new byte[0], revision, ""));
                keys.compute(key, (_, _) -> entry.orElse(null));
                undelivered.get(shard).add(new Event(new Change(key, entry, revision, shard, ""), step == 0));
            }
            states.get(shard).add(revisionsIn(keys, shard));
        }
    }

    private static Map<String, Long> revisionsIn(SortedMap<String, Entry> view, int shard) {
        Map<String, Long> state = new HashMap<>();
        view.forEach((key, entry) -> {
            if (Integer.parseInt(key) % SHARDS == shard) {
                state.put(key, entry.revision());
            }
        });
        return state;
    }
}
