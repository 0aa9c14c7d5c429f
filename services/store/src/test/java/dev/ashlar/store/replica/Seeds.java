package dev.ashlar.store.replica;

import java.io.IOException;
import java.nio.file.Path;

/** Opens seeds for the tests of other packages. */
public final class Seeds {
    private Seeds() {}

    public static Seed in(Path dataDirectory) throws IOException {
        return new Seed(dataDirectory);
    }
}
