package dev.ashlar.cli;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/** Describes a file error for the user, since the JDK's exceptions often give only the file name. */
public final class FileTrouble {
    private FileTrouble() {}

    public static String of(IOException failed) {
        return switch (failed) {
            case CharacterCodingException _ -> "it is not UTF-8 text; save it as UTF-8";
            case NoSuchFileException missing -> "no such file or folder: " + missing.getFile();
            case AccessDeniedException denied -> "permission denied: " + denied.getFile();
            case FileSystemException file
            when file.getReason() == null ->
                file.getFile() + " (" + file.getClass().getSimpleName() + ")";
            default -> String.valueOf(failed.getMessage());
        };
    }
}
