package dev.ashlar.backup.job;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.backup.FakeS3;
import dev.ashlar.backup.Samples;
import dev.ashlar.backup.file.Backup;
import dev.ashlar.backup.s3.Bucket;

import static dev.ashlar.backup.Samples.backup;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class BucketCopiesTest {
    @AutoClose
    private final FakeS3 s3 = new FakeS3();

    @TempDir
    private Path volume;

    @Test
    void bucketKeepsItsOwnNumberOfTheNewestBackups() throws IOException {
        update(3, 1, 2);
        assertThat(names()).containsExactly("ashlar-1.backup", "ashlar-2.backup");

        update(3, 3, 4);

        assertThat(names()).containsExactly("ashlar-2.backup", "ashlar-3.backup", "ashlar-4.backup");
        assertThat(s3.objects.get("team a/ashlar-4.backup")).isEqualTo(backup(4));
    }

    /** A volume with fewer or older files than the bucket takes nothing away from it. */
    @Test
    void lostVolumeCostsNoCopy() throws IOException {
        update(30, 1, 2);
        Files.delete(volume.resolve("ashlar-1.backup"));
        Files.delete(volume.resolve("ashlar-2.backup"));

        update(30, 3);

        assertThat(names()).containsExactly("ashlar-1.backup", "ashlar-2.backup", "ashlar-3.backup");
    }

    /** Regression: letters sort above digits, so a backup with a chosen name stayed the newest for good. */
    @Test
    void aNamedBackupAgesLikeTheOthersAndOtherNamesAreLeftAlone() throws IOException {
        Files.write(volume.resolve("ashlar-before-upgrade.backup"), backup(1));
        s3.objects.put("team a/kept.backup", backup(0));
        update(2, 2);
        assertThat(names()).containsExactly("ashlar-2.backup", "ashlar-before-upgrade.backup", "kept.backup");

        update(2, 3);

        assertThat(names()).containsExactly("ashlar-2.backup", "ashlar-3.backup", "kept.backup");
    }

    @Test
    void aPartialBackupDisplacesNoCompleteOne() throws IOException {
        s3.objects.put("team a/ashlar-9.backup", Samples.partialBackup(9));

        update(1, 1);

        assertThat(names()).containsExactly("ashlar-1.backup", "ashlar-9.backup");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOldCopyStaysUntilTheNewOneHasItsFullSize(boolean isCut) throws IOException {
        update(1, 1);
        s3.faults.put("complete", exchange -> {
            if (isCut) {
                s3.objects.put("team a/ashlar-2.backup", Arrays.copyOf(backup(2), backup(2).length - 1));
            }
            s3.uploads.clear();
            FakeS3.send(exchange, 200, "<CompleteMultipartUploadResult><ETag>1</ETag></CompleteMultipartUploadResult>");
        });

        assertThatThrownBy(() -> update(1, 2)).isInstanceOf(IOException.class);
        assertThat(names()).contains("ashlar-1.backup");

        update(1);
        assertThat(names()).containsExactly("ashlar-2.backup");
        assertThat(s3.objects.get("team a/ashlar-2.backup")).isEqualTo(backup(2));
    }

    @ParameterizedTest
    @CsvSource({"403, InvalidObjectState", "403, AccessDenied", "400, KMS.DisabledException", "404, NoSuchKey"})
    void anUnreadableObjectStopsNoCopyAndStays(int status, String code) throws IOException {
        s3.objects.put("team a/ashlar-0.backup", backup(0));
        s3.unreadable.put("team a/ashlar-0.backup", FakeS3.error(status, code));

        update(1, 1);

        assertThat(names()).containsExactly("ashlar-0.backup", "ashlar-1.backup");
    }

    @Test
    void anUnreadableObjectIsACopyOnlyWithTheNameAndSizeOfAFile() throws IOException {
        update(3, 1);
        s3.objects.put("team a/ashlar-2.backup", new byte[9]);
        s3.objects.keySet().forEach(key -> s3.unreadable.put(key, FakeS3.error(403, "AccessDenied")));

        update(3, 2);

        assertThat(names()).containsExactly("ashlar-1.backup", "ashlar-2-c-1.backup", "ashlar-2.backup");
    }

    private void update(int keep, int... times) throws IOException {
        for (int time : times) {
            Files.write(volume.resolve("ashlar-" + time + ".backup"), backup(time));
        }
        try (Bucket bucket = new JobSettings(s3.settings()).bucket().orElseThrow()) {
            Backup made = Backup.verify(new ByteArrayInputStream(backup(0)), Samples.silent());
            BucketCopies.update(volume, Predecessors.of(made, volume), bucket, keep);
        }
    }

    private List<String> names() {
        return s3.objects.keySet().stream()
                .map(key -> key.substring("team a/".length()))
                .toList();
    }
}
