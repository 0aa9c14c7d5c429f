package dev.ashlar.raft.engine;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.MethodTypeDesc;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;

import static java.lang.constant.ConstantDescs.CD_List;
import static java.lang.constant.ConstantDescs.CD_Object;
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

    /**
     * The {@code GroupPort} of 0.7.0 calls two methods that this version's transport lacks, to learn whether a peer knows
     * a message. Every reachable peer does. Its queue asks a command for its parts, which are that command alone.
     */
    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        if (!name.matches(".*\\.(GroupPort|EntryDraft|TenantQueue).*")) {
            return super.findClass(name);
        }
        ClassTransform adapted = ClassTransform.transformingMethodBodies((code, element) -> {
            if (element instanceof InvokeInstruction call
                    && call.name().stringValue().startsWith("knows")) {
                code.invokeinterface(call.owner().asSymbol(), "isReachable", call.typeSymbol());
            } else if (element instanceof InvokeInstruction call && call.name().equalsString("parts")) {
                code.invokestatic(CD_List, "of", MethodTypeDesc.of(CD_List, CD_Object), true);
            } else {
                code.with(element);
            }
        });
        try (InputStream in = findResource(name.replace('.', '/') + ".class").openStream()) {
            byte[] bytes = ClassFile.of().transformClass(ClassFile.of().parse(in.readAllBytes()), adapted);
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
