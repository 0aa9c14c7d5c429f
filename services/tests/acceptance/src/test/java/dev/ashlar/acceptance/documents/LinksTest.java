package dev.ashlar.acceptance.documents;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** All references of the pages exist: files, headings and classes. */
class LinksTest {
    private static final Pattern LINK =
            Pattern.compile("(?:]\\(|^\\[[^]]+]: )([^)\\s#]*)(?:#([^)\\s]*))?\\)?", Pattern.MULTILINE);
    private static final Pattern MENTION = Pattern.compile("\\b(docs/[\\w/-]+\\.md)(?:#([\\w-]+))?");
    private static final Pattern HEADING = Pattern.compile("^#+ (.*)$", Pattern.MULTILINE);
    private static final Pattern CLASS = Pattern.compile("`((?:store|raft)/[a-z]+/[A-Z]\\w+)`");

    @Test
    void everyLinkLeadsToAFileAndAHeading() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : pages()) {
            for (MatchResult link :
                    LINK.matcher(Files.readString(page)).results().toList()) {
                if (!link.group(1).contains(":") && !leadsSomewhere(page, link.group(1), link.group(2))) {
                    broken.add(Repository.ROOT.relativize(page) + ": " + link.group());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void everyPageThatAMessageOrAnAlertNamesExists() throws IOException {
        List<Path> sources = new ArrayList<>(Repository.files("bin", ""));
        sources.addAll(Repository.files("gitops", ""));
        Repository.files("services", ".java").stream()
                .filter(source -> source.toString().contains("/src/main/"))
                .forEach(sources::add);
        List<MatchResult> mentions = new ArrayList<>();
        for (Path source : sources) {
            if (Files.isRegularFile(source)) {
                MENTION.matcher(Files.readString(source)).results().forEach(mentions::add);
            }
        }

        assertThat(mentions).isNotEmpty().allSatisfy(mention -> assertThat(
                        leadsSomewhere(Repository.ROOT.resolve("README.md"), mention.group(1), mention.group(2)))
                .as(mention.group())
                .isTrue());
    }

    @Test
    void theClassesOnThePathOfAWriteExist() throws IOException {
        String page = Files.readString(Repository.ROOT.resolve("docs/architecture.md"));
        List<String> named =
                CLASS.matcher(page).results().map(name -> name.group(1)).toList();
        List<Path> sources = Repository.files("services", ".java");

        assertThat(named).hasSizeGreaterThan(10).allMatch(name -> sources.stream()
                .anyMatch(source -> source.endsWith("src/main/java/dev/ashlar/" + name + ".java")));
    }

    private static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(Repository.ROOT.resolve("README.md")));
        pages.addAll(Repository.files("docs", ".md"));
        pages.addAll(Repository.files("gitops", ".md"));
        return pages;
    }

    private static boolean leadsSomewhere(Path page, String file, String heading) throws IOException {
        Path target = file.isEmpty() ? page : page.resolveSibling(file);
        if (!Files.exists(target)) {
            return false;
        }
        return heading == null
                || HEADING.matcher(Files.readString(target)).results().anyMatch(found -> anchor(found.group(1))
                        .equals(heading));
    }

    /** The anchor that GitHub generates for a heading. */
    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N} _-]", "")
                .replace(' ', '-');
    }
}
