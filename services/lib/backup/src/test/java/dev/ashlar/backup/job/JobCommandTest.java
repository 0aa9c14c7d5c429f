package dev.ashlar.backup.job;

import java.util.Map;

import org.junit.jupiter.api.Test;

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
}
