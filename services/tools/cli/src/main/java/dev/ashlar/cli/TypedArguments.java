package dev.ashlar.cli;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Recovers the original bytes of this process's arguments from {@code /proc}. Java decodes arguments by the locale.
 * Where that is not UTF-8 (cron, systemd, containers), every non-ASCII byte becomes U+FFFD, so different keys would
 * collide.
 */
final class TypedArguments {
    private static final char REPLACED = '\ufffd';

    private TypedArguments() {}

    /** Returns the arguments decoded as UTF-8. Throws {@link CliException} if one is not valid UTF-8. */
    static String[] of(String[] decoded) {
        return of(decoded, Path.of("/proc/self/cmdline"));
    }

    /**
     * Repairs arguments that the JVM could not decode, by reading their raw bytes as UTF-8 from {@code commandLine}, a
     * file in the NUL-terminated format of {@code /proc/self/cmdline}.
     */
    static String[] of(String[] decoded, Path commandLine) {
        if (List.of(decoded).stream().allMatch(argument -> argument.indexOf(REPLACED) < 0)) {
            return decoded;
        }
        List<byte[]> typed = read(commandLine);
        String[] arguments = decoded.clone();
        for (int i = 0; i < decoded.length; i++) {
            if (decoded[i].indexOf(REPLACED) >= 0) {
                int from = typed.size() - decoded.length + i;
                arguments[i] = from < 0 ? refuse(decoded[i]) : text(typed.get(from), decoded[i]);
            }
        }
        return arguments;
    }

    private static List<byte[]> read(Path commandLine) {
        List<byte[]> arguments = new ArrayList<>();
        try {
            byte[] all = Files.readAllBytes(commandLine);
            int start = 0;
            for (int i = 0; i < all.length; i++) {
                if (all[i] == 0) {
                    arguments.add(java.util.Arrays.copyOfRange(all, start, i));
                    start = i + 1;
                }
            }
        } catch (IOException anotherSystem) {
            // Without /proc the raw bytes are unknown, so an argument that the JVM could not decode is rejected.
        }
        return arguments;
    }

    private static String text(byte[] bytes, String decoded) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException notText) {
            return refuse(decoded);
        }
    }

    private static String refuse(String decoded) {
        throw new CliException(
                ExitCode.USAGE,
                "the argument '" + decoded
                        + "' is not UTF-8; nothing was done. Keys are UTF-8; give a binary value in a file (@FILE) or standard input (-).");
    }
}
