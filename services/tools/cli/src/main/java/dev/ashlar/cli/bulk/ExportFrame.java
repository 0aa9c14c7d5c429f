package dev.ashlar.cli.bulk;

import java.io.IOException;

import dev.ashlar.client.http.JsonValue;

/**
 * The first and the last line of {@code ashlar export}, which prove that the lines between them are all there. An input
 * may have several exports, and items outside of any: handwritten ones, or those of an export of 0.7.0.
 */
public final class ExportFrame {
    public static final String FIRST_LINE = "{\"export\":\"begin\"}";

    private static final String IF_EDITED = ". If it was edited on purpose, remove its lines with \"export\"";

    private boolean isOpen;
    private boolean hasEnded;
    private long keys;

    ExportFrame() {}

    public static String lastLine(long keys) {
        return "{\"export\":\"end\",\"keys\":" + keys + "}";
    }

    /** Takes the next document of the input. Returns whether it is a first or a last line, and so no item. */
    boolean take(JsonValue document, String place) throws IOException {
        String mark = document.has("key") ? "" : document.path("export").asText();
        if (mark.equals("begin")) {
            checkEnded();
            isOpen = true;
            keys = 0;
            return true;
        }
        if (mark.equals("end")) {
            if (!isOpen) {
                throw new IOException(place + " ends an export whose beginning is missing" + IF_EDITED);
            }
            if (!document.path("keys").asText().equals(Long.toString(keys))) {
                throw new IOException(place + " says that the export has "
                        + document.path("keys").asLong() + " keys, but it has " + keys + IF_EDITED);
            }
            isOpen = false;
            hasEnded = true;
            return true;
        }
        keys++;
        return false;
    }

    /** Throws if an export has begun, and lacks its last line. */
    void checkEnded() throws IOException {
        if (isOpen) {
            throw new IOException("the export was cut short: it lacks its last line. Export again" + IF_EDITED);
        }
    }

    /** Whether the input has had a whole export, which may have no keys. */
    boolean hasEnded() {
        return hasEnded;
    }
}
