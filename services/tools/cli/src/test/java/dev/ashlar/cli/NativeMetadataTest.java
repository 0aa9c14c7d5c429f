package dev.ashlar.cli;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

import dev.ashlar.cli.bench.LoadRun;
import dev.ashlar.cli.command.BenchCommand;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The metadata of the native executable names exactly the classes that are reached by reflection: the options of the
 * load generator. {@code -Dashlar.metadata.write=true} makes it so.
 */
class NativeMetadataTest {
    private static final Path FILE =
            Path.of("src/main/resources/META-INF/native-image/dev.ashlar/ashlar-cli/reflect-config.json");

    @Test
    void metadataNamesWhatIsReachedByReflection() throws IOException {
        Set<String> names = new TreeSet<>();
        objects(BenchCommand.options(new LoadRun()).getCommandSpec(), names);
        String wanted = names.stream()
                .map(name -> " {\"name\": \"" + name
                        + "\", \"allDeclaredFields\": true, \"allDeclaredMethods\": true,"
                        + " \"allDeclaredConstructors\": true, \"allRecordComponents\": true}")
                .collect(Collectors.joining(",\n", "[\n", "\n]\n"));
        if (Boolean.getBoolean("ashlar.metadata.write")) {
            Files.writeString(FILE, wanted);
        }
        assertThat(FILE).as("-Dashlar.metadata.write=true writes it").content().isEqualTo(wanted);
    }

    @Test
    void theRuntimeOfTheExecutableTakesNoArguments() throws IOException {
        Properties image = new Properties();
        try (Reader file = Files.newBufferedReader(FILE.resolveSibling("native-image.properties"))) {
            image.load(file);
        }

        assertThat(image.getProperty("Args")).contains(" -H:-ParseRuntimeOptions ");
    }

    private static void objects(CommandSpec spec, Set<String> names) {
        for (Class<?> type = spec.userObject().getClass(); type != Object.class; type = type.getSuperclass()) {
            names.add(type.getName());
        }
        if (spec.versionProvider() != null) {
            names.add(spec.versionProvider().getClass().getName());
        }
        for (ArgSpec argument : spec.args()) {
            Class<?> type = argument.typeInfo().isEnum() ? argument.type() : Object.class;
            argument.typeInfo().getAuxiliaryTypeInfos().stream()
                    .filter(CommandLine.Model.ITypeInfo::isEnum)
                    .forEach(info -> names.add(info.getClassName()));
            if (type.isEnum()) {
                names.add(type.getName());
            }
        }
        spec.mixins().values().forEach(mixin -> objects(mixin, names));
    }
}
