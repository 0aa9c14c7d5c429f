package dev.ashlar.cli;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.yaml.snakeyaml.reader.UnicodeReader;

/** Reads a user's text file up to a limit. {@link UnicodeReader} decodes UTF-8, and UTF-16 with a byte order mark. */
public final class TextFile {
    private TextFile() {}

    /** The lines of a file of settings, such as the contexts. */
    public static List<String> lines(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            try {
                return read(in, 1).lines().toList();
            } catch (IOException invalid) {
                throw new IOException(file + ": " + FileTrouble.of(invalid), invalid);
            }
        }
    }

    public static String read(InputStream in, int mebibytesMax) throws IOException {
        return new UnicodeReader(new ByteArrayInputStream(bytes(in, mebibytesMax))).readAllAsString();
    }

    public static byte[] bytes(InputStream in, int mebibytesMax) throws IOException {
        byte[] bytes = in.readNBytes(mebibytesMax << 20);
        if (in.read() >= 0) {
            throw new IOException("it is larger than " + mebibytesMax + " MiB, the limit for such a file");
        }
        return bytes;
    }
}
