package dev.ashlar.raft.engine;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import dev.ashlar.raft.engine.OfflineReplay.Tail;

import static org.assertj.core.api.Assertions.assertThat;

/** Selection of the replica with the most committed entries among the remaining disks. */
class FurthestReplicaTest {
    @Test
    void theHigherTermThenTheHigherIndex() {
        furthestIsTheFirstOf(new Tail(90, 3, 100), new Tail(90, 2, 130), new Tail(80, 3, 99));
    }

    @Test
    void aStateBeyondALogWinsWhateverTheTermOfTheLog() {
        furthestIsTheFirstOf(new Tail(140, 3, 140), new Tail(90, 4, 120));
        furthestIsTheFirstOf(new Tail(140, 3, 140), new Tail(90, 4, 140));
    }

    @Test
    void aLogBeyondAStateWinsWithAnEqualTerm() {
        furthestIsTheFirstOf(new Tail(90, 4, 141), new Tail(140, 3, 140));
        furthestIsTheFirstOf(new Tail(90, 3, 141), new Tail(140, 3, 140));
    }

    @Test
    void aLogThatEndedInAnEarlierTermLoses() {
        furthestIsTheFirstOf(new Tail(140, 3, 140), new Tail(90, 2, 150));
    }

    private static void furthestIsTheFirstOf(Tail first, Tail... others) {
        List<Tail> all = new ArrayList<>(List.of(others));
        all.add(first);
        assertThat(Tail.furthest(all)).isEqualTo(first);
        assertThat(Tail.furthest(all.reversed())).isEqualTo(first);
    }
}
