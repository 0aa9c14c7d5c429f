package dev.ashlar.backup.job;

import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class JobCommandTest {
    @Test
    void onlyBackupAndRestoreAreJobsAndTheyNeedAPath() {
        assertThat(JobCommand.isAsked()).isFalse();
        assertThat(JobCommand.isAsked("recover", "/data")).isFalse();
        assertThat(JobCommand.isAsked("backup", "/backup")).isTrue();
        assertThat(JobCommand.isAsked("restore", "/backup")).isTrue();
        assertThat(JobCommand.run(new String[] {"backup"}, Map.of())).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "restore /backup --prefix=a",
                "restore /backup --keyspace=",
                "restore /backup --keyspace=../a",
                "restore /backup --keyspace=a --verify",
                "restore /backup --verify=no",
                "init /backup --replace",
                "backup /backup --keyspace=a",
                "backup /backup --replace=a"
            })
    void wrongOptionsRunNothing(String line) {
        assertThat(JobCommand.run(line.split(" ", -1), Map.of())).isEqualTo(2);
    }
}
