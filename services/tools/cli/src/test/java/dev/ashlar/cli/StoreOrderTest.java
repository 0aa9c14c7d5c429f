package dev.ashlar.cli;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code drain --wait} and {@code decommission --wait}. */
class StoreOrderTest {
    private static final String DONE = "{\"subject\":\"store-1\",\"state\":\"draining\",\"changed\":true}";

    private final FakeStore coordinator = new FakeStore();

    @AfterEach
    void close() {
        coordinator.close();
    }

    @ParameterizedTest
    @CsvSource({"drain, leaders, leadership", "decommission, replicas, replica"})
    void waitEndsWhenNothingIsLeft(String order, String field, String left) {
        coordinator.answers(200, DONE).answers(200, view(field, 2)).answers(200, view(field, 0));

        Ran ran = Ran.ashlar(order, "store-1", "--wait", "1h", "--coordinator", coordinator.url());

        assertThat(ran)
                .isEqualTo(new Ran(
                        0,
                        "store-1: draining\n",
                        "store-1: 2 " + left + "s left\nstore-1: done, no " + left + " is left\n"));
        assertThat(coordinator.asked)
                .extracting(FakeStore.Asked::uri)
                .containsExactly("/v1/stores/store-1/" + order, "/v1/cluster", "/v1/cluster");
    }

    @Test
    void whatIsLeftAfterTheTimeIsTold() {
        coordinator.answers(200, DONE).answers(200, view("leaders", 2));

        Ran ran = Ran.ashlar("drain", "store-1", "--wait", "0s", "--coordinator", coordinator.url());

        assertThat(ran.exit()).isEqualTo(1);
        assertThat(ran.err()).contains("still has 2 leaderships", "The operation continues");
    }

    private static String view(String field, int count) {
        return "{\"stores\":[{\"name\":\"store-0\",\"" + field + "\":5},{\"name\":\"store-1\",\"" + field + "\":"
                + count + "}]}";
    }
}
