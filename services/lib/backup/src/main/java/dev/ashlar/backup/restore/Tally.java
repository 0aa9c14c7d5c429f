package dev.ashlar.backup.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;

import dev.ashlar.backup.file.EtcdRow;

/** The figures of a restore in progress, and its notes about single keys. Not thread-safe. */
final class Tally {
    static final String NOT_FINALIZED = "a ttl in a keyspace needs `ashlar finalize`";
    private static final int SHOWN_KEY_BYTES_MAX = 4_096;

    final Consumer<String> notes;
    final List<String> conflicts = new ArrayList<>();
    long created;
    long present;
    long etcdKeys;
    private long lost;

    Tally(Consumer<String> notes) {
        this.notes = notes;
    }

    void lose(EtcdRow row, String why) throws IOException {
        lost++;
        name(row, "not restored, since " + why);
    }

    void name(EtcdRow row, String what) throws IOException {
        byte[] key = row.key();
        StringBuilder shown = new StringBuilder();
        for (byte each : Arrays.copyOf(key, Math.min(key.length, SHOWN_KEY_BYTES_MAX))) {
            shown.append(
                    each >= ' ' && each <= '~' && each != '\\'
                            ? Character.toString(each)
                            : "\\x" + HexFormat.of().toHexDigits(each));
        }
        notes.accept(what + ": " + shown + (key.length > SHOWN_KEY_BYTES_MAX ? "..." : ""));
    }

    Restore.Result result() {
        List<String> all = new ArrayList<>(conflicts);
        if (lost > 0) {
            all.add("keys that cannot return, as named above: " + lost);
        }
        return new Restore.Result(created, present, etcdKeys, List.copyOf(all));
    }
}
