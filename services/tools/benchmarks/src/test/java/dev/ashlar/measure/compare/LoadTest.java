package dev.ashlar.measure.compare;

import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class LoadTest {
    @Test
    void workloadWithoutClientsRunsWithEachNumber() {
        assertThat(Load.parse("put", List.of(1, 16))).containsExactly(new Load("put", 1), new Load("put", 16));
        assertThat(Load.parse("list:8", List.of(1, 16))).containsExactly(new Load("list", 8));
    }

    @Test
    void etcdGetsTheOperationOfAnHttpWorkloadByGrpc() {
        assertThat(new Load("proxied-get", 64).forEtcd()).isEqualTo(new Load("get", 64));
        assertThat(new Load("update", 64).forEtcd()).isEqualTo(new Load("update", 64));
    }

    @ParameterizedTest
    @ValueSource(strings = {"scan", "put:0", "put:many", "put:"})
    void unknownWorkloadOrBadNumberIsRefused(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Load.parse(text, List.of(1)))
                .withMessageContaining("The workloads are: put, update");
    }
}
