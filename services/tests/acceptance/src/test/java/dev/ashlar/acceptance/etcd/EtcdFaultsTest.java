package dev.ashlar.acceptance.etcd;

import java.util.List;
import java.util.Random;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.cluster.ServerProcess;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Reads, writes, leases and watches through all stores while stores are killed, frozen and cut off. {@link KeyspaceHistory}
 * says what must hold.
 *
 * <p>{@code -Dashlar.etcd.rounds} is the number of faults.
 */
@Tag("campaign")
class EtcdFaultsTest {
    private static final int ROUNDS = Integer.getInteger("ashlar.etcd.rounds", 6);
    private static final int MORE_WRITES = 60;
    private static final long SEED = 14;

    private enum Fault {
        KILL,
        FREEZE,
        CUT
    }

    private final Random random = new Random(SEED);

    @Test
    void historiesAreLinearizable() throws InterruptedException {
        try (EtcdCluster etcd = EtcdCluster.startWithCables("etcd-faults").finalized();
                EtcdLoad load = new EtcdLoad(etcd.cluster(), "", 0)) {
            List<ServerProcess> stores = etcd.cluster().stores();
            for (int round = 0; round < ROUNDS; round++) {
                ServerProcess leader = etcd.cluster().leaderOf("any");
                Fault fault = Fault.values()[round % Fault.values().length];
                // Each kind of fault meets a leader first, then any store.
                boolean any = round / Fault.values().length % 2 == 1;
                suffer(etcd, load, fault, any ? stores.get(random.nextInt(stores.size())) : leader);
            }
            load.stopAndCheck();
            assertThat(load.renewals()).as("leases were held").isGreaterThan(ROUNDS);
            System.err.println(load + " through " + ROUNDS + " faults");
        }
    }

    private static void suffer(EtcdCluster etcd, EtcdLoad load, Fault fault, ServerProcess victim) {
        switch (fault) {
            case KILL -> victim.kill();
            case FREEZE -> victim.freeze();
            case CUT -> etcd.cable(victim).cut();
        }
        load.awaitWrites(MORE_WRITES);
        switch (fault) {
            case KILL -> {
                victim.start();
                etcd.cluster().awaitReady(victim);
            }
            case FREEZE -> victim.thaw();
            case CUT -> etcd.cable(victim).mend();
        }
        load.awaitWrites(MORE_WRITES);
    }
}
