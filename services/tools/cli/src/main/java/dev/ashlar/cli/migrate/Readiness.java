package dev.ashlar.cli.migrate;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import dev.ashlar.cli.output.Size;
import dev.ashlar.etcd.proto.KeyspaceSetup;

/**
 * The result of checking whether etcd's clients will be able to use a keyspace after the migration.
 *
 * @param endpoint the keyspace's URL for etcd clients; empty if etcd's API is off
 * @param canConnect whether etcd's API is on, the host name by which clients select the keyspace is known to resolve,
 *     and the keyspace has a client access token if the cluster requires one
 * @param warnings messages for the operator, each with a configuration problem and its fix
 */
public record Readiness(Optional<String> endpoint, boolean canConnect, boolean needsToken, List<String> warnings) {
    private static final long SUGGESTED_QUOTA_MIB_MIN = 256;

    /**
     * Collects warnings about the target keyspace: clients cannot connect, the quota is missing or tight, disk space is
     * short, or automatic compaction is off. {@code bytes} is the total size of the data to migrate, part of which may
     * be copied already.
     */
    static Readiness of(String keyspace, KeyspaceSetup setup, Target.Status status, long bytes) {
        String quota = Math.max(SUGGESTED_QUOTA_MIB_MIN, 4 * (bytes >> 20)) + "MiB";
        // A declaration without a quota would set the default, which may be below the data.
        String declaration = keyspace + " QUOTA="
                + (status.quotaBytes() == 0 ? quota : Math.ceilDiv(status.quotaBytes(), 1 << 20) + "MiB");
        List<String> warnings = connection(keyspace, declaration, setup);
        boolean canConnect = warnings.isEmpty();
        boolean isDefault = keyspace.equals("default");
        boolean isDeclared = setup.getOnKubernetes() && !isDefault;

        String setQuota = isDeclared
                ? declare(keyspace + " QUOTA=" + quota)
                : "Run `ashlar keyspace create " + keyspace + " --quota " + quota + "`.";
        if (status.quotaBytes() == 0 && !isDefault) {
            warnings.add("the keyspace has no quota, so it can fill the disk that all keyspaces share. " + setQuota);
        } else if (status.quotaBytes() > 0 && 2 * bytes > status.quotaBytes()) {
            warnings.add("the data (" + Size.of(bytes) + ") takes more than half of the quota ("
                    + Size.of(status.quotaBytes()) + "), which must also hold the history. " + setQuota);
        }
        // Expect free disk space of twice the data size, less what is already copied: RocksDB keeps a second copy of
        // the data while it compacts.
        long neededBytes = 2 * bytes - Math.min(bytes, status.bytes());
        if (setup.getSpareBytes() < neededBytes) {
            warnings.add("a store has " + Size.of(setup.getSpareBytes()) + " of disk space to spare and needs "
                    + Size.of(neededBytes) + "; full disks stop the writes of all keyspaces. Grow the volumes of all"
                    + " stores: see docs/operations/install.md#disks.");
        }
        if (!setup.getCompacted()) {
            warnings.add("the keyspace has no automatic compaction, so its history grows unless a client compacts it,"
                    + " as Kubernetes does. "
                    + (isDeclared
                            ? declare(declaration + " RETENTION=1h")
                            : "Run `ashlar keyspace create " + keyspace + " --retention 1h`."));
        }
        return new Readiness(
                Optional.of(setup.getEndpoint()).filter(url -> !url.isEmpty()),
                canConnect,
                setup.getNeedsToken(),
                List.copyOf(warnings));
    }

    private static List<String> connection(String keyspace, String declaration, KeyspaceSetup setup) {
        List<String> warnings = new ArrayList<>();
        if (setup.getEndpoint().isEmpty()) {
            warnings.add("etcd's API is off, so no client of etcd can connect. "
                    + (setup.getOnKubernetes()
                            ? "Install a production overlay, which has it, or give Helm --set etcd.enabled=true."
                                    + " The stores restart one by one."
                            : "Restart the stores with a free port in ASHLAR_ETCD_PORT, or run `ashlar dev --etcd`."));
        }
        if (!setup.getUnknownHost().isEmpty()) {
            warnings.add("clients select the keyspace by the host name " + setup.getUnknownHost()
                    + (setup.getOnKubernetes() && !keyspace.equals("default")
                            ? ", which has no Service. Add components/keyspaces to the stores' overlay. "
                                    + declare(declaration)
                            : ". Make sure that it resolves to the stores, by DNS or the clients' /etc/hosts."));
        }
        if (setup.getNeedsToken() && !setup.getTokenExists()) {
            warnings.add("the cluster requires tokens, and only administrators have one for this keyspace. Run"
                    + " `gitops/components/auth/make-tokens " + (setup.getOnKubernetes() ? "" : "--offline ")
                    + "secret CLIENT:write@" + keyspace
                    + (setup.getOnKubernetes() ? " | sh`" : "`") + " for each client.");
        }
        return warnings;
    }

    private static String declare(String arguments) {
        return "Run `make keyspace OVERLAY=FOLDER NAME=" + arguments + "` and push (Helm: etcd.keyspaces).";
    }

    /** Returns the instruction that is printed at the end of a migration: where to point the clients. */
    public String nextStep() {
        return (canConnect ? "Point" : "Resolve the warnings above, then point") + " the clients"
                + (needsToken ? ", with their tokens," : "") + " at " + endpoint.orElse("the keyspace");
    }
}
