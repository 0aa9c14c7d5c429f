package dev.ashlar.coordinator.state;

import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.cluster.AdminAnswer;
import dev.ashlar.common.cluster.BootstrapStatus;
import dev.ashlar.common.cluster.Event;
import dev.ashlar.common.cluster.GateAnswer;
import dev.ashlar.common.cluster.HeartbeatRequest;
import dev.ashlar.common.cluster.HeartbeatResponse;
import dev.ashlar.common.cluster.OrderType;
import dev.ashlar.common.cluster.Phase;
import dev.ashlar.common.cluster.Readiness;
import dev.ashlar.common.cluster.RegisterRequest;
import dev.ashlar.common.cluster.RegisterResponse;
import dev.ashlar.common.cluster.ReplicaKind;
import dev.ashlar.common.cluster.ReplicaRole;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.common.cluster.StopRequest;
import dev.ashlar.common.cluster.StoreState;
import dev.ashlar.common.cluster.Word;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Golden test of the JSON in the coordinators' log, rows and messages. Jackson derives it from the records, so renaming a
 * component changes the format. A version may add fields, and must keep those of a release. At a release,
 * {@code -Dgolden=write} adds the new ones to the file.
 */
class ReleasedJsonTest {
    private static final Path RELEASED = Path.of("src/test/resources/released-json.txt");
    private static final List<Class<?>> ROWS =
            List.of(ClusterState.Meta.class, StoreRecord.class, ShardRecord.class, ShardChange.class, Event.class);
    private static final List<Class<?>> MESSAGES = List.of(
            RegisterRequest.class,
            RegisterResponse.class,
            HeartbeatRequest.class,
            HeartbeatResponse.class,
            StopRequest.class,
            GateAnswer.class,
            AdminAnswer.class,
            BootstrapStatus.class);

    /** Enums that the records hold as strings, so that no component has their type. */
    private static final List<Class<? extends Word>> WORDS = List.of(
            OrderType.class,
            Phase.class,
            Readiness.class,
            ReplicaKind.class,
            ReplicaRole.class,
            SeedState.class,
            StoreState.class);

    private final Set<String> fields = new TreeSet<>();

    @Test
    void everyFieldOfTheReleaseRemains() throws IOException {
        for (JsonSubTypes.Type command :
                ClusterCommand.class.getAnnotation(JsonSubTypes.class).value()) {
            add(command.name(), command.value());
        }
        Stream.concat(ROWS.stream(), MESSAGES.stream()).forEach(type -> add(type.getSimpleName(), type));
        for (Class<? extends Word> type : WORDS) {
            Stream.of(type.getEnumConstants()).forEach(value -> fields.add(type.getSimpleName() + " " + value.word()));
        }

        assertThat(fields).containsAll(Files.readAllLines(RELEASED));

        if (System.getProperty("golden", "").equals("write")) {
            Files.write(RELEASED, fields);
        }
    }

    private void add(String path, Type type) {
        if (type instanceof ParameterizedType container) {
            Stream.of(container.getActualTypeArguments()).forEach(item -> add(path + "[]", item));
        } else if (type instanceof Class<?> record && record.isRecord()) {
            for (RecordComponent component : record.getRecordComponents()) {
                add(path + "." + component.getName(), component.getGenericType());
            }
        } else if (type instanceof Class<?> choice && choice.isEnum()) {
            Stream.of(choice.getEnumConstants())
                    .forEach(value -> fields.add(path + " " + new ObjectMapper().valueToTree(value)));
        } else {
            fields.add(path + " " + ((Class<?>) type).getSimpleName());
        }
    }
}
