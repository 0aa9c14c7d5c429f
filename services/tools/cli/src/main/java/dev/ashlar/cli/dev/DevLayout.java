package dev.ashlar.cli.dev;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import dev.ashlar.cli.output.Counted;

/**
 * The numbers of stores, coordinators and shards of a development cluster. They are saved in {@code layout.json}, so
 * that the next {@code ashlar dev} can check whether it can reuse the data directory.
 *
 * @param shards fixed for the life of a cluster
 */
public record DevLayout(int stores, int coordinators, int shards) {
    public static DevLayout of(DevOptions options) {
        return new DevLayout(options.stores(), options.coordinators(), options.shards());
    }

    /**
     * Whether {@code ashlar dev} can reuse its data directory with the requested numbers of processes and shards. Holds
     * either the reason why it cannot, or any warnings to print before starting.
     */
    public record Verdict(List<String> notes, Optional<String> refusal) {}

    /**
     * Checks whether the existing development cluster can restart with the layout {@code wanted}. A different number of
     * shards or coordinators is refused. A different number of stores is allowed, with a message for the user.
     */
    public Verdict judge(DevLayout wanted) {
        if (wanted.shards != shards) {
            return refuse(
                    "the data was made with " + Counted.of(shards, "shard")
                            + ", and their number is fixed for the life of a cluster",
                    "--shards " + shards);
        }
        if (wanted.coordinators != coordinators) {
            return refuse("the data was made with " + coordinators + " coordinators", "--coordinators " + coordinators);
        }
        List<String> notes = new ArrayList<>();
        if (wanted.stores > stores) {
            notes.add("the data was made with " + stores
                    + " stores; the new ones join with an empty disk and get their share of the replicas");
        } else if (wanted.stores < stores) {
            notes.add("the data was made with " + stores
                    + " stores; replicas on the missing ones are down, and a shard that "
                    + "has lost its majority cannot be written or read");
        }
        return new Verdict(notes, Optional.empty());
    }

    /**
     * Returns the process and shard counts to save in {@code layout.json}. The store count is the larger of the saved
     * and the requested one, since stores that are not started still belong to the cluster.
     */
    public DevLayout grownTo(DevLayout wanted) {
        return new DevLayout(Math.max(stores, wanted.stores), coordinators, shards);
    }

    private static Verdict refuse(String why, String keep) {
        return new Verdict(
                List.of(), Optional.of(why + ". Use " + keep + ", another --data, or --fresh to delete the data."));
    }
}
