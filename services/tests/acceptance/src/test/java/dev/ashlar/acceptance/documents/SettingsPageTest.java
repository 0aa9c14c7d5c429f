package dev.ashlar.acceptance.documents;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** docs/settings.md matches the settings in the code; {@code make settings} regenerates it. */
class SettingsPageTest {
    private static final Path PAGE = Repository.ROOT.resolve("docs/settings.md");
    private static final Pattern VARIABLE = Pattern.compile("\\bASHLAR_[A-Z_]+[A-Z]\\b");

    @Test
    void thePageHasTheSettingsOfTheConfigurationClasses() throws IOException {
        String page = Files.readString(PAGE);
        String refreshed = SettingsPage.refreshed(page);
        if (Boolean.getBoolean("ashlar.settings.write")) {
            Files.writeString(PAGE, refreshed);
            page = refreshed;
        }
        assertThat(page).as("run `make settings` and commit").isEqualTo(refreshed);
    }

    @Test
    void everyVariableThatTheProductReadsIsOnThePage() throws IOException {
        Set<String> read = new TreeSet<>();
        for (String module : Set.of("tools/cli", "lib/common", "lib/backup", "coordinator", "lib/server", "store")) {
            for (Path source : Repository.files("services/" + module + "/src/main", ".java")) {
                read.addAll(variables(Files.readString(source)));
            }
        }
        assertThat(read).hasSizeGreaterThan(30);
        assertThat(variables(Files.readString(PAGE))).containsAll(read);
    }

    private static Set<String> variables(String text) {
        return VARIABLE.matcher(text).results().map(MatchResult::group).collect(Collectors.toSet());
    }
}
