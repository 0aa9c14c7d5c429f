package dev.ashlar.store.kv.row;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class LockKeysTest {
    @ParameterizedTest
    @CsvSource({
        "job/ff, 255, job",
        "a/b/ff, 255, a/b",
        "job/ffffffffffffff01, -255, job",
        "job/-ff, -255, job",
        "job/ff, 254, ''",
        "job/0, 0, ''",
        "jobff, 255, ''",
        "/ff, 255, ''"
    })
    void anEntryEndsWithItsOwnLease(String key, long lease, String lock) {
        assertThat(LockKeys.lockOfEntry(Keys.bytes(key), lease).orElse("")).isEqualTo(lock);
    }

    /** Stores of different releases must find the same entry, and clients recognize it. */
    @Test
    void theLeaseOfAWaiterNeverChanges() {
        assertThat(LockKeys.entryOf("job", LockKeys.waitingLease("job", "me"))).isEqualTo("job/6fa9120e06415fa1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"owner":"me","id":"1"}             | me
            {"id":{"owner":"no"},"owner":"me"}  | me
            {"owner":""}                        | ''
            {"owner":1}                         | ''
            ["owner","me"]                      | ''
            owner                               | ''
            """)
    void theOwnerIsATextAtTheTopOfTheValue(String value, String owner) {
        assertThat(LockKeys.ownerIn(Keys.bytes(value)).orElse("")).isEqualTo(owner);
    }
}
