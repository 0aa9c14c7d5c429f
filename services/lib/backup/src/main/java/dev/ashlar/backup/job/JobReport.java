package dev.ashlar.backup.job;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;

/**
 * The result of a Job for {@code bin/rollout}: one line of JSON in the termination message of its container. The log is
 * for people. docs/backup-format.md lists the fields, all of which are strings. Kubernetes keeps 4,096 bytes.
 */
public final class JobReport {
    public static final Path TERMINATION_LOG = Path.of("/dev/termination-log");

    private final Map<String, String> fields = new LinkedHashMap<>();

    void saved(Path file) {
        fields.put("result", "saved");
        fields.put("file", file.toString());
        fields.put("stored_in", "claim");
    }

    void copiedToBucket() {
        fields.put("stored_in", "claim,bucket");
    }

    void noKeys() {
        fields.put("result", "no_keys");
    }

    void verified(Path file, String summary) {
        fields.put("result", "verified");
        fields.put("file", file.toString());
        fields.put("summary", summary);
    }

    /** @param lastWriter the value that a wipe must name */
    void listed(String lastWriter) {
        fields.put("result", "listed");
        fields.put("last_writer", lastWriter);
    }

    void restored() {
        fields.put("result", "restored");
    }

    void restoredEarlier() {
        fields.put("result", "restored_earlier");
    }

    /** A recovery was refused, and would succeed with any one of these timelines. */
    public void needsTimeline(List<String> timelines) {
        fields.put("result", "needs_timeline");
        fields.put("timelines", String.join(" ", timelines));
    }

    /** A recovery was refused, and would succeed without these keyspaces, separated by commas. */
    public void needsExclusion(String keyspaces) {
        fields.put("result", "needs_exclusion");
        fields.put("keyspaces", keyspaces);
    }

    /** Writes the report, if there is one. Kubernetes creates the file; elsewhere there is no file and no reader. */
    public void writeTo(Path file) {
        if (fields.isEmpty()) {
            return;
        }
        try {
            Files.writeString(file, json(), StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING);
        } catch (NoSuchFileException outsideKubernetes) {
            // The log has the result.
        } catch (IOException failed) {
            System.err.println(
                    "WARNING: bin/rollout will lack the result above, since " + file + " cannot be written: " + failed);
        }
    }

    String json() throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
            json.writeStartObject();
            for (Map.Entry<String, String> field : fields.entrySet()) {
                json.writeStringField(field.getKey(), field.getValue());
            }
            json.writeEndObject();
        }
        return text.toString();
    }
}
