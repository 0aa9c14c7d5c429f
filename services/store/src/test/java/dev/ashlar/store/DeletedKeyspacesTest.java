package dev.ashlar.store;

import java.time.Duration;
import java.util.List;
import jakarta.inject.Inject;

import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.admission.ConcurrencyLimits;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.store.api.StoreAdmission;
import dev.ashlar.store.config.StoreMemory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@QuarkusTest
@QuarkusTestResource(OneStoreCluster.class)
class DeletedKeyspacesTest extends Contract {
    private static final int DELETED = 77;

    @Inject
    StoreMemory memory;

    @Inject
    StoreAdmission admission;

    @Test
    void aStoreDropsTheAccountsAndTheLimitOfAKeyspaceThatItDoesNotHave() {
        Budget budget = memory.budget();
        ConcurrencyLimits limits = admission.limits();
        List<Object> lasting = List.of(limits.of(0), limits.anonymous());

        List<Object> held = List.of(budget.account(DELETED), budget.peers(DELETED), limits.of(DELETED));

        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(held)
                .doesNotContain(budget.account(DELETED), budget.peers(DELETED), limits.of(DELETED)));
        assertThat(lasting).containsExactly(limits.of(0), limits.anonymous());
    }
}
