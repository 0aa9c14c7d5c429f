package dev.ashlar.etcd.server;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Random;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.util.JsonFormat;
import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.call.Method;

import static org.assertj.core.api.Assertions.assertThat;

class JsonWriterTest {
    private static final int DEPTH_MAX = 4;

    private final Random random = new Random(1);

    @Test
    void everyResponseLooksAsProtobufPrintsIt() throws Exception {
        JsonFormat.Printer printer =
                JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();
        for (Method method : Method.values()) {
            Descriptor type = Json.description(method.answer());
            for (int round = 0; round < 20; round++) {
                DynamicMessage response = message(type, 0);

                ByteArrayOutputStream text = new ByteArrayOutputStream();
                JsonWriter.parts(response.toByteArray(), type).forEach(text::writeBytes);

                assertThat(text.toString(StandardCharsets.UTF_8))
                        .isEqualTo(printer.print(DynamicMessage.parseFrom(type, response.toByteArray())));
            }
        }
    }

    private DynamicMessage message(Descriptor type, int depth) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            for (int i = depth == DEPTH_MAX ? 0 : random.nextInt(3); i > 0; i--) {
                if (field.isRepeated()) {
                    message.addRepeatedField(field, value(field, depth));
                } else {
                    message.setField(field, value(field, depth));
                }
            }
        }
        return message.build();
    }

    private Object value(FieldDescriptor field, int depth) {
        return switch (field.getJavaType()) {
            case INT -> random.nextInt();
            case LONG -> random.nextLong();
            case BOOLEAN -> random.nextBoolean();
            case STRING -> "a \"text\"\n\u00e4" + random.nextInt();
            case BYTE_STRING -> {
                byte[] bytes = new byte[random.nextInt(20) == 0 ? 20_000 : random.nextInt(5)];
                random.nextBytes(bytes);
                yield ByteString.copyFrom(bytes);
            }
            case ENUM ->
                field.getEnumType()
                        .getValues()
                        .get(random.nextInt(field.getEnumType().getValues().size()));
            case MESSAGE -> message(field.getMessageType(), depth + 1);
            case FLOAT, DOUBLE -> throw new AssertionError(field.getFullName());
        };
    }
}
