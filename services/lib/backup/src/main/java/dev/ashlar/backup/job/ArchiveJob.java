package dev.ashlar.backup.job;

import java.io.IOException;
import java.util.Map;

import dev.ashlar.backup.archive.Archive;
import dev.ashlar.backup.archiver.Archiver;
import dev.ashlar.backup.archiver.ArchiverSettings;
import dev.ashlar.backup.s3.Bucket;
import dev.ashlar.client.error.AshlarException;

/** The command of the archiver's Deployment: {@code archive}. It ends by itself only with exit code 3. */
final class ArchiveJob {
    private static final int EXIT_NO = 3;

    private ArchiveJob() {}

    static int run(Map<String, String> environment) {
        JobSettings settings = new JobSettings(environment);
        String reason;
        try {
            ArchiverSettings own = settings.archiver();
            // The bucket stays open for the last upload, which a shutdown hook makes.
            Bucket bucket =
                    settings.bucket().orElseThrow(() -> new JobSettings.InvalidException("ASHLAR_S3_URL is not set"));
            reason = Archiver.run(settings.connection(), new Archive(bucket), own, System.out::println);
        } catch (IOException | AshlarException failed) {
            reason = failed.getMessage();
        }
        System.out.println("archive: the archiver ends, and the archive stays as it is: " + reason);
        return EXIT_NO;
    }
}
