package dev.ashlar.cli.dev;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/** Decides whether {@code ashlar dev} enables etcd's API when {@code --etcd} is not given. */
public final class DefaultEtcd {
    private DefaultEtcd() {}

    /**
     * Enables etcd's API in the options of {@code ashlar dev} if possible. Returns the options unchanged, with a note
     * to the user, if an etcd port is in use; and without a note if {@code --port-offset} would put an etcd port below
     * 1024.
     */
    public static DevOptions add(DevOptions options, PrintStream out) {
        if (options.ports().etcd(0) < PortPlan.LOWEST_PORT) {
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
}
