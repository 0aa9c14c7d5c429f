package dev.ashlar.measure.process;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

import dev.ashlar.measure.report.Machine;

/** Finds an etcd: what {@code ETCD} names, else the first on the PATH. */
public final class EtcdBinary {
    private EtcdBinary() {}

    /** The binary, when there is one. */
    public static Optional<Path> find() {
        return Stream.concat(
                        Stream.ofNullable(System.getenv("ETCD")).filter(s -> !s.isBlank()),
                        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                                .map(dir -> dir + "/etcd"))
                .map(Path::of)
                .filter(Files::isExecutable)
                .map(Path::toAbsolutePath)
                .findFirst();
    }

    /** As {@link #find}, for a figure that cannot do without. */
    public static Path require() {
        return find().orElseThrow(
                        () -> new IllegalStateException("no etcd: set ETCD to its path, or put it on the PATH"));
    }

    /** The version of that program, such as {@code 3.7.4}. */
    public static String version() {
        return Machine.firstLineOf(Path.of("."), require().toString(), "--version")
                .replace("etcd Version: ", "");
    }
}
