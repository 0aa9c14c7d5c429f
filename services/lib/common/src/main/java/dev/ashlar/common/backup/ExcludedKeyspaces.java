package dev.ashlar.common.backup;

import java.util.Collection;
import java.util.List;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;

/**
 * The named keyspaces that a partial backup leaves out. The header has them after the software version, which is free
 * text for every release, so the first bytes of a file tell whether the backup is complete.
 */
public record ExcludedKeyspaces(List<String> names) {
    public static final ExcludedKeyspaces NONE = new ExcludedKeyspaces(List.of());
    public static final String OPTION = "--exclude-keyspaces";
    public static final String PARAMETER = "exclude_keyspaces";

    /** Keeps the request line and the header of the file below 4 KiB. */
    public static final int NAMES_MAX = 50;

    private static final String AFTER_VERSION = " without ";

    /**
     * Parses names that are separated by commas.
     *
     * @throws ApiException unless all are names of keyspaces other than {@code default}
     */
    public static ExcludedKeyspaces parse(String text) {
        List<String> names = text.isEmpty() ? List.of() : List.of(text.split(",", -1));
        if (names.size() > NAMES_MAX
                || names.contains("default")
                || !names.stream().allMatch(BackupItem::isKeyspaceName)) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "the keyspaces to exclude must be at most " + NAMES_MAX
                            + " names other than default, separated by commas; nothing was done");
        }
        return new ExcludedKeyspaces(names);
    }

    public static ExcludedKeyspaces of(BackupHeader header) {
        String[] parts = header.version().split(AFTER_VERSION, 2);
        return parts.length == 1 ? NONE : new ExcludedKeyspaces(List.of(parts[1].split(",", -1)));
    }

    /**
     * Returns the text for {@link BackupHeader#version}: the software version, followed by these names if there are
     * any.
     */
    public String after(String version) {
        return isEmpty() ? version : version + AFTER_VERSION + text();
    }

    /** Returns the query parameter to append to a query that has other parameters; empty if nothing is excluded. */
    public String inQuery() {
        return isEmpty() ? "" : "&" + PARAMETER + "=" + text();
    }

    /** Returns only the excluded keyspaces that exist. A backup that excludes no existing keyspace is complete. */
    public ExcludedKeyspaces among(Collection<String> existing) {
        return new ExcludedKeyspaces(names.stream().filter(existing::contains).toList());
    }

    /**
     * Returns a warning for each of these keyspaces that does not exist, that is, which is not in {@code lacking}, the
     * keyspaces that the backup really left out.
     */
    public List<String> warnings(ExcludedKeyspaces lacking) {
        return names.stream()
                .filter(name -> !lacking.names.contains(name))
                .map(name -> "warning: there is no keyspace " + name + " to exclude")
                .toList();
    }

    public boolean isEmpty() {
        return names.isEmpty();
    }

    /** The form that {@link #parse} reads. */
    public String text() {
        return String.join(",", names);
    }

    /** The names as a phrase for messages, such as "the keyspace team-a". */
    public String words() {
        return (names.size() == 1 ? "the keyspace " : "the keyspaces ") + String.join(", ", names);
    }
}
