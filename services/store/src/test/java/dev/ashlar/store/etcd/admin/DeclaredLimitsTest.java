package dev.ashlar.store.etcd.admin;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class DeclaredLimitsTest {
    @Test
    void aQuotaARateOrBoth() {
        assertThat(DeclaredLimits.of("")).contains(new DeclaredLimits(0, 0));
        assertThat(DeclaredLimits.of("0")).contains(new DeclaredLimits(0, 0));
        assertThat(DeclaredLimits.of("2GiB")).contains(new DeclaredLimits(2L << 30, 0));
        assertThat(DeclaredLimits.of("500/s")).contains(new DeclaredLimits(0, 500));
        assertThat(DeclaredLimits.of("2GiB 500/s")).contains(new DeclaredLimits(2L << 30, 500));
    }

    @ParameterizedTest
    @ValueSource(strings = {"2GB", "500", "500/m", "0/s", "12345678/s", "2GiB500/s", "500/s 2GiB", "1GiB 2GiB"})
    void whatIsNeitherIsRefused(String text) {
        assertThat(DeclaredLimits.of(text)).isEmpty();
    }
}
