package dev.ashlar.raft.state;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDB;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * RocksDB's C++ code looks up Java classes by name. A native executable finds only those in {@code jni-config.json},
 * and most are needed only after a failure. The file must therefore list exactly the class names in the library: a
 * missing line is a hidden error, and an additional line has no purpose.
 */
class JniMetadataTest {
    private static final String METADATA = "/META-INF/native-image/dev.ashlar/ashlar-raft/jni-config.json";
    private static final Pattern ENTRY = Pattern.compile("\\{([^}]*)}");
    private static final Pattern NAME = Pattern.compile("\"name\": \"([^\"]+)\"");

    /** A class name in JNI notation between bytes that are not text: plain, or as an object in a signature. */
    private static final Pattern IN_LIBRARY =
            Pattern.compile("(?<![ -~])\\[?L?((?:org/rocksdb|java)/[A-Za-z/$_0-9]+);?(?![ -~])");

    /** The results of {@code multiGet} need this class, whose name is too short to be found among the library's bytes. */
    private static final String BYTE_ARRAY = "[B";

    @Test
    void namesExactlyTheClassesThatTheLibraryLooksUp() throws IOException {
        assertThat(namesInMetadata()).isEqualTo(namesInLibrary());
    }

    @Test
    void everyClassExistsAndKeepsItsMethods() throws Exception {
        for (String entry : entries()) {
            String name = nameOf(entry);
            Class.forName(name, false, getClass().getClassLoader());
            if (!name.equals("java.lang.String") && !name.equals(BYTE_ARRAY)) {
                assertThat(entry)
                        .as(name)
                        .contains("\"allDeclaredConstructors\": true")
                        .contains("\"allDeclaredMethods\": true");
            }
            if (name.startsWith("org.")) {
                assertThat(entry).as(name).contains("\"allDeclaredFields\": true");
            }
        }
    }

    @Test
    void theSearchFindsWhatFailuresNeed() throws IOException {
        assertThat(namesInLibrary())
                .contains("org.rocksdb.RocksDBException", "org.rocksdb.Status", "java.util.ArrayList")
                .hasSizeBetween(20, 200);
    }

    private static Set<String> namesInLibrary() throws IOException {
        Set<String> names = new TreeSet<>(Set.of(BYTE_ARRAY));
        try (InputStream library = RocksDB.class.getResourceAsStream("/librocksdbjni-linux64.so")) {
            assertThat(library)
                    .as("the library for Linux on x86-64 in RocksDB's jar")
                    .isNotNull();
            Matcher matcher = IN_LIBRARY.matcher(new String(library.readAllBytes(), StandardCharsets.ISO_8859_1));
            while (matcher.find()) {
                names.add(matcher.group(1).replace('/', '.'));
            }
        }
        return names;
    }

    private static Set<String> namesInMetadata() throws IOException {
        Set<String> names = new TreeSet<>();
        entries()
                .forEach(entry -> assertThat(names.add(nameOf(entry))).as(entry).isTrue());
        return names;
    }

    private static Set<String> entries() throws IOException {
        try (InputStream metadata = JniMetadataTest.class.getResourceAsStream(METADATA)) {
            Set<String> entries = new TreeSet<>();
            Matcher matcher = ENTRY.matcher(new String(metadata.readAllBytes(), StandardCharsets.UTF_8));
            while (matcher.find()) {
                entries.add(matcher.group(1));
            }
            return entries;
        }
    }

    private static String nameOf(String entry) {
        Matcher matcher = NAME.matcher(entry);
        assertThat(matcher.find()).as(entry).isTrue();
        return matcher.group(1);
    }
}
