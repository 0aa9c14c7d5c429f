package dev.ashlar.store.etcd.adapter;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import com.google.protobuf.Descriptors.FieldDescriptor;
import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.mvcc.EtcdError;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Golden test of the names and field numbers in the log, the rows and the forwarded calls of keyspaces. A version may add
 * some, and must keep those of a release. At a release, {@code -Dgolden=write} adds the new ones to the file.
 */
class ReleasedNamesTest {
    private static final Path RELEASED = Path.of("src/test/resources/released-names.txt");

    @Test
    void everyNameAndFieldNumberOfTheReleaseRemains() throws IOException {
        Set<String> names = new TreeSet<>();
        Stream.of(EtcdError.values()).forEach(error -> names.add("error " + error.name()));
        Stream.of(Method.values()).forEach(method -> names.add("call " + method.name()));
        List.of(
                        EtcdRoute.CHANGES,
                        EtcdRoute.CALLS,
                        EtcdRoute.POSITION,
                        EtcdRoute.PART,
                        EtcdRoute.FILTERED_PART,
                        EtcdRoute.APPLY,
                        EtcdRoute.LIMITS,
                        EtcdRoute.COPIED,
                        EtcdRoute.COUNT,
                        EtcdRoute.REPORT)
                .forEach(call -> names.add("call " + call));
        List.of(EtcdRoute.LOGIN, EtcdRoute.MEMBER, EtcdRoute.ERROR).forEach(header -> names.add("header " + header));
        names.add("path " + EtcdRoute.PATH);
        KeyspaceCommand.getDescriptor().getFile().getMessageTypes().stream()
                .flatMap(message -> message.getFields().stream())
                .forEach(field -> names.add(line(field)));

        assertThat(names).containsAll(Files.readAllLines(RELEASED));

        if (System.getProperty("golden", "").equals("write")) {
            Files.write(RELEASED, names);
        }
    }

    private static String line(FieldDescriptor field) {
        String type = field.getType() == FieldDescriptor.Type.MESSAGE
                ? field.getMessageType().getName()
                : field.getType().name();
        return "field " + field.getContainingType().getName() + "." + field.getName() + " = " + field.getNumber() + " "
                + (field.isRepeated() ? "repeated " : "") + type;
    }
}
