package dev.ashlar.raft.state;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** A region is written as {@code FILES/LIVE}, in MiB, and named by its position. */
class GarbageTest {
    private final Garbage garbage = new Garbage();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            63/0                       | ''
            64/0                       | 0
            1000/760                   | ''
            1000/750                   | 0
            100/400                    | ''
            1000/1000 100/10 1000/1000 | 1
            10/0 20/20 100/10          | 2
            5/5 40/0 1/1 40/0 5/5      | 123
            40/0 500/500 40/0          | ''
            40/0 500/500 40/0 40/0     | 23
            """)
    void selectsOnlyRegionsWhoseGarbagePaysForTheRewrite(String regions, String expected) {
        assertThat(select(regions)).isEqualTo(expected);
    }

    @Test
    void whatACompactionHasLeftCausesNoFurtherOne() {
        garbage.compacted(garbage.select(usages("200/100")), usages("200/100"));

        assertThat(select("200/100")).isEmpty();
        assertThat(select("200/30")).isEqualTo("0");
    }

    @Test
    void whatACompactionHasLeftIsForgottenWhenItIsGone() {
        garbage.compacted(garbage.select(usages("200/100")), usages("200/100"));

        assertThat(select("100/100")).isEmpty();
        assertThat(select("200/100")).isEqualTo("0");
    }

    @Test
    void rowsThatWereDeletedDuringACompactionCauseTheNextOne() {
        garbage.compacted(garbage.select(usages("200/100")), usages("100/0"));

        assertThat(select("100/0")).isEqualTo("0");
    }

    private String select(String regions) {
        StringBuilder positions = new StringBuilder();
        garbage.select(usages(regions))
                .forEach(usage -> positions.append(usage.region().rows().low()[0]));
        return positions.toString();
    }

    private static List<Garbage.Usage> usages(String regions) {
        List<Garbage.Usage> usages = new ArrayList<>();
        for (String region : regions.split(" ", -1)) {
            String[] sizes = region.split("/", -1);
            byte position = (byte) usages.size();
            Region.Span rows = new Region.Span(new byte[] {position}, new byte[] {position, 1});
            usages.add(new Garbage.Usage(
                    Region.uncounted(rows), Long.parseLong(sizes[0]) << 20, Long.parseLong(sizes[1]) << 20));
        }
        return usages;
    }
}
