package dev.ashlar.bench.report;

import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ReportPiecesTest {
    @Test
    void tableLinesUp() {
        assertThat(Markdown.table(List.of("target", "ops/s"), List.of(List.of("a", "12,390"), List.of("longer", "7"))))
                .isEqualTo("""
                        | target |  ops/s |
                        |:-------|-------:|
                        | a      | 12,390 |
                        | longer |      7 |
                        """);
        assertThatThrownBy(() -> Markdown.table(List.of("a"), List.of(List.of("b", "c"))))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void numbersAsPeopleReadThem() {
        assertThat(Numbers.whole(12_390.4)).isEqualTo("12,390");
        assertThat(Numbers.ms(1_234_567)).isEqualTo("1.23");
        assertThat(Numbers.ms(39_940_000)).isEqualTo("39.9");
        assertThat(Numbers.times(2.834)).isEqualTo("2.83×");
        assertThat(Numbers.times(Double.NaN)).isEqualTo("–");
    }
}
