package dev.ashlar.client;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.client.http.LockKeys;

import static org.assertj.core.api.Assertions.assertThat;

class LockKeysTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            members/job.lock             | {"owner":"pod-1","id":"3f2b8c1e-5a47-4d0b-9c3e-7a1f6e2d4b58"} | true
            members/job/48d2e8ded7208999 | pod-1                                                         | true
            members/job/48d2e8ded7208999 | pod-2                                                         | false
            config/db.lock               | {"owner":"pod-1"}                                             | false
            config/db.lock               | true                                                          | false
            members/abc                  | abc:80                                                        | false
            abc                          | abc:80                                                        | false
            """)
    void onlyTheKeysThatTheStoresWriteBelongToALock(String key, String value, boolean isOfLock) {
        Entry entry = new Entry(key, value.getBytes(StandardCharsets.UTF_8), 1, "");

        assertThat(LockKeys.isOfLock(key, entry.value())).isEqualTo(isOfLock);
        assertThat(new Mirror(List.of(entry), List.of(entry), _ -> Optional.empty())
                        .nextView()
                        .orElseThrow())
                .hasSize(isOfLock ? 0 : 1);
    }
}
