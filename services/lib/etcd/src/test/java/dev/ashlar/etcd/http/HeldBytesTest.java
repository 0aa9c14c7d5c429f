package dev.ashlar.etcd.http;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class HeldBytesTest {
    private final HeldBytes held = new HeldBytes(100);
    private final List<Runnable> later = new ArrayList<>();
    private final List<String> dropped = new ArrayList<>();

    private HeldBytes.Claim claim(String name, int size) {
        HeldBytes.Claim claim = held.claim(later::add, () -> dropped.add(name));
        claim.set(size);
        return claim;
    }

    private List<String> dropped() {
        later.forEach(Runnable::run);
        return dropped;
    }

    @Test
    void oneClaimMayBeLargerThanTheLimit() {
        claim("small", 1);
        claim("large", 500);

        assertThat(dropped()).containsExactly("small");
    }

    @Test
    void anEvictedClaimThatStillChangesEvictsNobody() {
        HeldBytes.Claim first = claim("first", 60);
        claim("second", 60);

        first.set(59);

        assertThat(dropped()).containsExactly("first");
    }

    @Test
    void aClaimThatIsEmptiedInTimeIsSparedAndCountsAgain() {
        HeldBytes.Claim first = claim("first", 60);
        claim("second", 60);

        first.set(0);
        first.set(60);

        assertThat(dropped()).containsExactly("second");
    }
}
