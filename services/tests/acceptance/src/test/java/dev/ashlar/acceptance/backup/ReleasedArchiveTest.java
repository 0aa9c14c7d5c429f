package dev.ashlar.acceptance.backup;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;

import static org.assertj.core.api.Assertions.assertThat;

/** Replays the archives in {@code released/}, whole and damaged. */
@Tag("faults")
class ReleasedArchiveTest {
    private static final Path RELEASED = LocalCluster.home().resolve("services/tests/acceptance/released");

    @TempDir
    private static Path directory;

    private static SeaweedFs s3;

    @BeforeAll
    static void start() throws IOException {
        s3 = SeaweedFs.start(Files.createDirectory(directory.resolve("s3")));
    }

    @AfterAll
    static void stop() {
        if (s3 != null) {
            s3.close();
        }
    }

    static Stream<String> archives() {
        return Stream.of(RELEASED.toFile().list()).filter(name -> name.startsWith("archive-"));
    }

    /** The objects of an archive by their keys, and what it must recover. */
    private record Released(SortedMap<String, byte[]> objects, JsonNode expected) {
        static Released read(String name) throws IOException {
            SortedMap<String, byte[]> objects = new TreeMap<>();
            try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(RELEASED.resolve(name)))) {
                for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                    objects.put(entry.getName(), zip.readAllBytes());
                }
            }
            JsonNode expected = Http.JSON.readTree(objects.remove("expected.json"));
            return new Released(objects, expected);
        }

        /** Uploads the objects below a new prefix, and returns its URL. */
        String upload() throws IOException {
            String prefix = "/backups/" + UUID.randomUUID() + "/";
            for (Map.Entry<String, byte[]> object : objects.entrySet()) {
                s3.put(prefix + object.getKey(), object.getValue());
            }
            return "s3:/" + prefix;
        }

        List<String> keys(String folder) {
            return objects.keySet().stream()
                    .filter(key -> key.contains("/" + folder + "/"))
                    .toList();
        }
    }

    private static Ran recover(String url, String at, Path file) {
        return AshlarCli.runJob(s3.environment(), "recover", "--from", url, "--at", at, file);
    }

    @ParameterizedTest
    @MethodSource("archives")
    void everyTargetHasItsKeys(String name, @TempDir Path output) throws IOException {
        Released released = Released.read(name);
        String url = released.upload();
        assertThat(released.expected().path("targets")).hasSizeGreaterThan(1);

        for (JsonNode target : released.expected().path("targets")) {
            Path file = output.resolve(UUID.randomUUID() + ".backup");
            Ran ran = recover(url, target.path("at").asText(), file);

            assertThat(ran.exit()).as(ran.output()).isZero();
            assertThat(ran.output()).contains("is the leader's");
            target.path("keys").properties().forEach(keyspace -> {
                List<Object> export = new ArrayList<>(List.of("export", "--from", file));
                if (!keyspace.getKey().isEmpty()) {
                    export.addAll(List.of("--keyspace", keyspace.getKey()));
                }
                ObjectNode found = Http.JSON.createObjectNode();
                AshlarCli.run(Map.of(), export.toArray())
                        .output()
                        .lines()
                        .filter(line -> line.startsWith("{\"op\""))
                        .map(Http::parse)
                        .forEach(item -> found.set(item.path("key").asText(), item.path("text")));
                assertThat(found)
                        .as("%s in '%s'", target.path("at"), keyspace.getKey())
                        .isEqualTo(keyspace.getValue());
            });
        }
    }

    @ParameterizedTest
    @CsvSource({
        "log, flipped, is damaged",
        "log, truncated, is damaged",
        "log, replaced, the content of another object",
        "log, missing, an object is missing",
        "checkpoints, flipped, is damaged",
        "checkpoints, truncated, is damaged",
        "checkpoints, replaced, is damaged",
        "checkpoints, missing, an object is missing",
        "bases, flipped, is damaged",
        "bases, missing, an object is missing"
    })
    void aBadObjectIsAnErrorAndNeverAnEarlierResult(String folder, String fault, String message, @TempDir Path output)
            throws IOException {
        Released released = Released.read("archive-v1.zip");
        List<String> keys = released.keys(folder);
        String key = keys.get(keys.size() / 2);
        byte[] bytes = released.objects().get(key);
        switch (fault) {
            case "flipped" -> bytes[bytes.length / 2] ^= 1;
            case "truncated" -> released.objects().put(key, Arrays.copyOf(bytes, bytes.length / 2));
            case "replaced" -> released.objects().put(key, released.objects().get(keys.getFirst()));
            default -> released.objects().remove(key);
        }

        Ran ran = recover(released.upload(), "latest", output.resolve("recovered.backup"));

        assertThat(ran.exit()).as(ran.output()).isEqualTo(3);
        assertThat(ran.output()).contains(message);
        assertThat(output).isEmptyDirectory();
    }

    /** The last checkpoint is damaged, so the first attempt has unpacked the other shards and begun the file. */
    @Test
    void aDamagedBaseFallsBackToAnOlderOneAndGivesTheSameBackup(@TempDir Path output) throws IOException {
        Released released = Released.read("archive-v1.zip");
        Path expected = output.resolve("expected.backup");
        assertThat(recover(released.upload(), "latest", expected).exit()).isZero();
        addNewerBase(released);
        byte[] checkpoint = released.objects().get(released.keys("checkpoints").getLast());
        checkpoint[checkpoint.length / 2] ^= 1;
        Path file = output.resolve("recovered.backup");

        Ran ran = recover(released.upload(), "latest", file);

        assertThat(ran.exit()).as(ran.output()).isZero();
        assertThat(ran.output()).containsSubsequence("-ffffffff/2 is damaged", "starts again", "is the leader's");
        assertThat(file).hasSameBinaryContentAs(expected);
        assertThat(output.toFile().listFiles()).containsExactlyInAnyOrder(expected.toFile(), file.toFile());
    }

    /** Copies the base of {@code archive-v1.zip} to a later time. A manifest contains its key, and ends with a CRC. */
    private static void addNewerBase(Released released) {
        UnaryOperator<String> later = text ->
                text.replace("104152.164Z-b8a856b7", "104153.008Z-ffffffff").replace("104156.084Z", "104159.084Z");
        Map<String, byte[]> objects = released.objects();
        released.keys("checkpoints")
                .forEach(key -> objects.put(later.apply(key), objects.get(key).clone()));
        String base = released.keys("bases").getFirst();
        byte[] manifest = later.apply(new String(objects.get(base), StandardCharsets.ISO_8859_1))
                .getBytes(StandardCharsets.ISO_8859_1);
        CRC32C crc = new CRC32C();
        crc.update(manifest, 0, manifest.length - Integer.BYTES);
        ByteBuffer.wrap(manifest).putInt(manifest.length - Integer.BYTES, (int) crc.getValue());
        objects.put(later.apply(base), manifest);
    }

    @Test
    void theJobKeepsOneFileAndMayRunAgain(@TempDir Path claim) throws IOException {
        Map<String, String> environment = new HashMap<>(s3.environment());
        environment.put("ASHLAR_S3_URL", Released.read("archive-v1.zip").upload());
        Files.writeString(claim.resolve("point-in-time-1.backup"), "of an earlier recovery");
        Path nightly = Files.writeString(claim.resolve("ashlar-1.backup"), "nightly");
        Path file = claim.resolve("point-in-time-2.backup");

        assertThat(AshlarCli.runJob(environment, "recover", "--job", "--at", "2001-01-01T00:00:00Z", file)
                        .exit())
                .isEqualTo(3);
        assertThat(claim.resolve("point-in-time-1.backup"))
                .as("after a refused target")
                .exists();
        Ran first = AshlarCli.runJob(environment, "recover", "--job", "--at", "latest", file);
        Ran again = AshlarCli.runJob(environment, "recover", "--job", "--at", "latest", file);

        assertThat(List.of(first, again)).allSatisfy(ran -> {
            assertThat(ran.exit()).as(ran.output()).isZero();
            assertThat(ran.output()).contains("verified").doesNotContain("SLF4J", "LogManager");
        });
        assertThat(again.output()).doesNotContain("replayed");
        assertThat(claim.toFile().listFiles()).containsExactlyInAnyOrder(nightly.toFile(), file.toFile());
    }

    /** Regression: the Job's checkpoint stayed in the claim with the deleted values. */
    @Test
    void theJobCleansItsCheckpointAsTheCommandLineDoes(@TempDir Path claim) throws IOException {
        String url = Released.read("archive-v1.zip").upload();
        Map<String, String> environment = new HashMap<>(s3.environment());
        environment.putAll(Map.of("ASHLAR_S3_URL", url, "ASHLAR_CHECKPOINT", "true"));
        Path ofJob = claim.resolve("point-in-time-1.backup");
        Path cleaned = claim.resolve("cleaned.backup");

        AshlarCli.runJob(environment, "recover", "--job", "--at", "latest", ofJob)
                .ends(0);
        AshlarCli.runJob(environment, "recover", "--from", url, "--at", "latest", "--checkpoint", cleaned)
                .ends(0);

        // The archive has keys below app/, and their deletion. Compression keeps the first occurrence of a text.
        for (Path checkpoint : List.of(ofJob, cleaned)) {
            assertThat(checkpoint)
                    .content(StandardCharsets.ISO_8859_1)
                    .contains("overwritten")
                    .doesNotContain("app/", "value 0");
        }
    }
}
