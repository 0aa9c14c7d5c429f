package dev.ashlar.cli.dev;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decides whether {@code ashlar dev} enables etcd's API when {@code --etcd} is not given. */
public final class DefaultEtcd {
    /**
     * Lowest version of the on-disk data format for which {@code ashlar dev} enables etcd's API by default. From this
     * format on, the HTTP API and etcd's API keep their keys in one table. An older format either stores each value
     * twice, once per API, or does not support etcd's API at all.
     */
    private static final int FIRST_FORMAT = 4;

    private static final Pattern FORMAT = Pattern.compile("^format=(\\d{1,9})$", Pattern.MULTILINE);

    private DefaultEtcd() {}

    /**
     * Enables etcd's API in the options of {@code ashlar dev} if possible. Returns the options unchanged, with a note
     * to the user, if an etcd port is in use or the existing data has too old a format; and without a note if
     * {@code --port-offset} would put an etcd port below 1024.
     */
    public static DevOptions add(DevOptions options, boolean fresh, PrintStream out) throws IOException {
        if (options.ports().etcd(0) < PortPlan.LOWEST_PORT) {
            return options;
        }
        if (!fresh && hasOlderData(options.data())) {
            out.println("Note: etcd's API is off, since the data has an older format. Run `ashlar finalize`, and start"
                    + " again.");
            return options;
        }
        DevOptions with = options.withEtcd();
        List<Integer> taken = new ArrayList<>(PortCheck.taken(with));
        taken.removeAll(PortCheck.taken(options));
        if (taken.isEmpty()) {
            return with;
        }
        out.println("Note: etcd's API is off, since port " + taken.getFirst()
                + " is taken. Stop the process that uses it, or use --port-offset N.");
        return options;
    }

    /**
     * Whether an earlier {@code ashlar dev} left a data directory whose format version is too old to enable etcd's API
     * by default. The version is read from the first coordinator's metadata file.
     */
    private static boolean hasOlderData(Path data) throws IOException {
        Path disk = data.resolve("coordinator-0/disk");
        if (!Files.exists(disk)) {
            return false;
        }
        Matcher format = FORMAT.matcher(Files.readString(disk, StandardCharsets.ISO_8859_1));
        return !format.find() || Integer.parseInt(format.group(1)) < FIRST_FORMAT;
    }
}
