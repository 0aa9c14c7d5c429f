package dev.ashlar.common.key;

import java.util.stream.IntStream;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The shard of a key is part of the data format: the values here never change. */
class ShardHashTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                // key          |  1 |  2 |  3 |  7 | 12 | 64 | 100 | 255 | 256
                "a              |  0 |  1 |  1 |  3 |  6 | 32 |  51 | 130 | 130",
                "b              |  0 |  0 |  1 |  3 |  5 | 27 |  43 | 109 | 110",
                "user:1         |  0 |  0 |  0 |  2 |  3 | 19 |  30 |  76 |  76",
                "user:2         |  0 |  0 |  1 |  2 |  4 | 22 |  35 |  91 |  91",
                "jobs/42/state  |  0 |  0 |  0 |  2 |  3 | 18 |  29 |  74 |  75",
                "job-7          |  0 |  1 |  1 |  3 |  6 | 33 |  52 | 132 | 133",
                "{job-7}state   |  0 |  1 |  1 |  3 |  6 | 33 |  52 | 132 | 133",
                "x{job-7}y{z}   |  0 |  1 |  1 |  3 |  6 | 33 |  52 | 132 | 133",
                "{}x            |  0 |  0 |  0 |  2 |  3 | 18 |  28 |  73 |  73",
                "{              |  0 |  1 |  2 |  6 | 11 | 63 |  99 | 253 | 254",
                "é              |  0 |  1 |  1 |  4 |  7 | 39 |  61 | 156 | 157",
                "漢字           |  0 |  0 |  0 |  1 |  2 | 14 |  22 |  57 |  57",
                "😀             |  0 |  1 |  2 |  5 | 10 | 54 |  85 | 217 | 218"
            })
    void aKeyKeepsItsShard(
            String key, int of1, int of2, int of3, int of7, int of12, int of64, int of100, int of255, int of256) {
        assertThat(IntStream.of(1, 2, 3, 7, 12, 64, 100, 255, 256).map(shards -> ShardHash.shardOf(key, shards)))
                .containsExactly(of1, of2, of3, of7, of12, of64, of100, of255, of256);
    }

    /** A polynomial of the shards of 100,000 keys. */
    @ParameterizedTest
    @CsvSource({"1, 0", "2, -414264016", "12, 946387750", "100, 1616289219", "255, -650227464", "256, -394172823"})
    void manyKeysKeepTheirShards(int shards, int expected) {
        int sum = IntStream.range(0, 100_000)
                .map(number -> ShardHash.shardOf("key-" + number, shards))
                .reduce(0, (all, shard) -> all * 31 + shard);

        assertThat(sum).isEqualTo(expected);
    }
}
