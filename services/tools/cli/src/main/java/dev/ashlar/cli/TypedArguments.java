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
 * The arguments of this process as they were typed. Java decodes them by the locale: where that is not UTF-8 (cron,
 * systemd, containers), every byte beyond ASCII becomes U+FFFD, and two keys become one. Linux keeps the bytes in
 * {@code /proc}.
 */
final class TypedArguments {
    private static final char REPLACED = '\ufffd';

    private TypedArguments() {}

    /** The arguments as UTF-8; a {@link CliException} when one of them is something else. */
    static String[] of(String[] decoded) {
        return of(decoded, Path.of("/proc/self/cmdline"));
    }

    /** @param commandLine the bytes of the whole command line, each argument with a zero behind it */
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
            // Without the bytes the argument is refused.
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
