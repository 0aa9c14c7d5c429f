package dev.ashlar.store.membership;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.jboss.logging.Logger;

import dev.ashlar.common.disk.DataDirectory;

/**
 * The file {@code map.json} in the data directory: the last known state of the cluster. The file is written under
 * another name and renamed, so it is always complete. If a bad disk loses it nevertheless, the coordinators still have
 * the map, and {@link DataDirectory} also records which cluster the disk belongs to. Not thread-safe.
 */
final class MapFile {
    private static final Logger LOG = Logger.getLogger(MapFile.class);

    private final DataDirectory directory;
    private final Path path;
    private final ObjectMapper json;

    MapFile(DataDirectory directory, ObjectMapper json) {
        this.directory = directory;
        this.path = directory.path().resolve("map.json");
        this.json = json;
    }

    /** Returns the state that was written last, or only the cluster id when there is no complete file. */
    MapState read() throws IOException {
        MapState nothing = new MapState(directory.cluster(), 0, 0, List.of(), List.of());
        try {
            return json.readValue(Files.readAllBytes(path), MapState.class);
        } catch (NoSuchFileException none) {
            return nothing;
        } catch (JsonProcessingException damaged) {
            LOG.warnf(
                    "%s is damaged (%s). The map is fetched again: this store does not start before a coordinator responds",
                    path, damaged.getOriginalMessage().lines().findFirst().orElse(""));
            return nothing;
        }
    }

    void write(MapState state) throws IOException {
        directory.isPartOf(state.clusterId());
        Path written = path.resolveSibling("map.json.new");
        try (FileChannel out = FileChannel.open(
                written, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.wrap(json.writeValueAsBytes(state));
            while (bytes.hasRemaining()) {
                out.write(bytes);
            }
            out.force(true);
        }
        Files.move(written, path, StandardCopyOption.ATOMIC_MOVE);
    }
}
