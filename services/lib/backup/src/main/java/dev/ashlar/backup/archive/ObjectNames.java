package dev.ashlar.backup.archive;

import java.time.DateTimeException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the keys of {@link ObjectName}. */
final class ObjectNames {
    private static final String TIME = "(" + Times.IN_NAME + ")";
    private static final String ID = "([0-9a-f]{8})";
    private static final Pattern LAYOUT = Pattern.compile(Chain.ROOT + "v(\\d{1,4})/");
    private static final Pattern CHAIN =
            Pattern.compile(Chain.ROOT + "v" + Chain.LAYOUT + "/([\\w-]{1,64})/(\\d{1,9})/" + TIME + "/(.*)");
    private static final Pattern LOG = Pattern.compile("log/" + TIME + "-(\\d{10})-" + TIME + "-" + ID);
    private static final Pattern BASE =
            Pattern.compile("bases/" + TIME + "-" + ID + "-" + TIME + "-(\\d{1,3})-(\\d{1,12})");
    private static final Pattern CHECKPOINT = Pattern.compile("checkpoints/" + TIME + "-" + ID + "/(\\d{1,3})");

    private ObjectNames() {}

    static boolean isOfNewerLayout(String key) {
        Matcher layout = LAYOUT.matcher(key);
        return layout.lookingAt() && Integer.parseInt(layout.group(1)) > Chain.LAYOUT;
    }

    /** Empty for an object that no archiver of this layout has written. */
    static Optional<ObjectName> parse(String key) {
        Matcher folder = CHAIN.matcher(key);
        try {
            return folder.matches()
                    ? parse(
                            new Chain(folder.group(1), Integer.parseInt(folder.group(2)), time(folder, 3)),
                            folder.group(4))
                    : Optional.empty();
        } catch (DateTimeException noTime) {
            return Optional.empty();
        }
    }

    private static Optional<ObjectName> parse(Chain chain, String name) {
        Matcher log = LOG.matcher(name);
        if (log.matches()) {
            return Optional.of(
                    new ObjectName.Log(chain, time(log, 1), Long.parseLong(log.group(2)), time(log, 3), log.group(4)));
        }
        Matcher base = BASE.matcher(name);
        if (base.matches()) {
            return Optional.of(new ObjectName.Base(
                    chain,
                    time(base, 1),
                    base.group(2),
                    time(base, 3),
                    Integer.parseInt(base.group(4)),
                    Long.parseLong(base.group(5)) * 1_000));
        }
        Matcher checkpoint = CHECKPOINT.matcher(name);
        return checkpoint.matches()
                ? Optional.of(new ObjectName.Checkpoint(
                        chain, time(checkpoint, 1), checkpoint.group(2), Integer.parseInt(checkpoint.group(3))))
                : Optional.empty();
    }

    private static long time(Matcher name, int group) {
        return Times.ofName(name.group(group));
    }
}
