package dev.ashlar.raft.engine;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Class loader for the package {@code engine} of a built release. The log, the codec and MicroRaft are those of this
 * version; the suite {@code release} tests their compatibility on real processes.
 */
final class SimRelease extends URLClassLoader {
    private static final String SHARED = SimEngine.class.getName();

    private SimRelease(URL classes) {
        super(
                new URL[] {
                    classes,
                    SimEngineAdapter.class.getProtectionDomain().getCodeSource().getLocation()
                },
                SimRelease.class.getClassLoader());
    }

    static SimRelease last() throws IOException {
        String home = System.getenv("ASHLAR_LAST_RELEASE");
        assertThat(home)
                .as("ASHLAR_LAST_RELEASE, which `make test SUITE=histories` sets")
                .isNotBlank();
        Path classes = Path.of(home, "services/lib/raft/target/classes");
        assertThat(classes).isDirectory();
        return new SimRelease(classes.toUri().toURL());
    }

    SimEngine.Version engine() throws ReflectiveOperationException {
        return (SimEngine.Version)
                loadClass(SimEngineAdapter.class.getName()).getField("VERSION").get(null);
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(getClass().getPackageName() + ".")
                || name.equals(SHARED)
                || name.startsWith(SHARED + "$")) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        return loaded != null ? loaded : findClass(name);
    }
}
