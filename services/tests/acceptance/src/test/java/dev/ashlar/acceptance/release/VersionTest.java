package dev.ashlar.acceptance.release;

import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.cluster.LocalCluster;

import static org.assertj.core.api.Assertions.assertThat;

/** Each release has a version of its own: it is the default tag of the images and the Maven version of the client. */
class VersionTest {
    /** The version of this checkout. */
    static String current() throws IOException {
        Matcher revision = Pattern.compile("<revision>(.*)</revision>").matcher(read("pom.xml"));
        assertThat(revision.find()).as("pom.xml has a revision").isTrue();
        return revision.group(1);
    }

    @Test
    void versionIsAboveTheLastRelease() throws IOException {
        assertThat(Version.parse(current())).isGreaterThan(Version.parse(Release.LAST.version()));
    }

    @Test
    void documentsNameTheVersion() throws IOException {
        assertThat(read("docs/CHANGELOG.md")).contains("\n## " + current() + "\n");
        assertThat(read("docs/examples/quarkus/pom.xml")).contains("<version>" + current() + "</version>");
        assertThat(read("docs/clients.md")).contains("<version>" + current() + "</version>");
    }

    private static String read(String file) throws IOException {
        return Files.readString(LocalCluster.home().resolve(file));
    }
}
