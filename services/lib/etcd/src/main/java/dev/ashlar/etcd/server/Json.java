package dev.ashlar.etcd.server;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;

import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.proto.Etcd;
import dev.ashlar.mvcc.EtcdError;

/**
 * Messages as JSON, in the form of etcd's gateway: field names with underscores, 64-bit numbers as text, bytes as Base64.
 * The conversion goes by the descriptions of the messages, since a native executable has no reflection for their classes.
 */
final class Json {
    /** Requests in the body of a stream: as many as the stream can have watches. */
    private static final int REQUESTS_MAX = 10_000;
    /** Names, values and brackets in one body. */
    private static final int TOKENS_MAX = 8 * BoundedParser.FIELDS_MAX;

    private static final int NUMBER_CHARS_MAX = 40;
    private static final Pattern LARGE_EXPONENT = Pattern.compile("[eE][-+]?\\p{Nd}{3}");

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(FieldCount.DEPTH_MAX)
                    .build())
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();
    private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();
    /** The names of the numbers and enumerations in the request of each method. */
    private static final Map<Method, Set<String>> NUMBERS =
            Arrays.stream(Method.values()).collect(Collectors.toUnmodifiableMap(method -> method, Json::numberFields));

    private Json() {}

    /**
     * Reads the requests in a body, one JSON object after the other; only the first one for a call that takes one. An empty body
     * is one empty request. Each object is checked in one cheap pass before it becomes a message.
     *
     * @throws dev.ashlar.mvcc.EtcdException when the text is not valid, or has too many fields
     */
    static List<Message> read(byte[] body, Method method) {
        try {
            List<Message> messages = new ArrayList<>();
            for (String one : objects(new String(body, StandardCharsets.UTF_8), method)) {
                DynamicMessage.Builder message = DynamicMessage.newBuilder(description(method.request()));
                PARSER.merge(one, message);
                messages.add(method.parse(message.build().toByteArray()));
            }
            return messages.isEmpty() ? List.of(method.request()) : messages;
        } catch (IOException | IllegalArgumentException invalid) {
            throw EtcdError.NOT_A_REQUEST.exception();
        }
    }

    /** The description of a message, by its name: a message itself looks for its methods before it tells its description. */
    static Descriptor description(Message type) {
        return Etcd.getDescriptor().findMessageTypeByName(type.getClass().getSimpleName());
    }

    private static List<String> objects(String text, Method method) throws IOException {
        List<String> objects = new ArrayList<>();
        int tokens = 0;
        try (JsonParser parser = FACTORY.createParser(text)) {
            while ((objects.isEmpty() || method.takesMany()) && parser.nextToken() != null) {
                int begin = (int) parser.currentTokenLocation().getCharOffset();
                if (parser.currentToken() != JsonToken.START_OBJECT) {
                    throw new IOException("a request is a JSON object");
                }
                String name = "";
                while (!parser.getParsingContext().inRoot()) {
                    JsonToken token = parser.nextToken();
                    if (++tokens > TOKENS_MAX || objects.size() == REQUESTS_MAX) {
                        throw BoundedParser.tooManyFields(method);
                    } else if (token == JsonToken.FIELD_NAME) {
                        name = parser.currentName();
                    } else if (token.isScalarValue() && NUMBERS.get(method).contains(name)) {
                        checkNumber(parser.getText());
                    }
                }
                objects.add(text.substring(begin, (int) parser.currentLocation().getCharOffset()));
            }
        }
        return objects;
    }

    /** The library converts numbers by {@code BigDecimal}, which takes minutes for {@code 1e99999999} or a million digits. */
    private static void checkNumber(String text) throws IOException {
        if (text.length() > NUMBER_CHARS_MAX || LARGE_EXPONENT.matcher(text).find()) {
            throw new IOException("a number is out of range");
        }
    }

    private static Set<String> numberFields(Method method) {
        Set<String> names = new HashSet<>();
        addNumberFields(description(method.request()), new HashSet<>(), names);
        return names;
    }

    private static void addNumberFields(Descriptor type, Set<Descriptor> seen, Set<String> names) {
        if (!seen.add(type)) {
            return;
        }
        for (FieldDescriptor field : type.getFields()) {
            switch (field.getJavaType()) {
                case MESSAGE -> addNumberFields(field.getMessageType(), seen, names);
                case INT, LONG, ENUM -> names.addAll(List.of(field.getName(), field.getJsonName()));
                default -> {
                    // Text, bytes and booleans are read in linear time.
                }
            }
        }
    }

    /** Writes an encoded answer as JSON. */
    static String write(byte[] answer, Message type) {
        ByteArrayOutputStream text = new ByteArrayOutputStream(2 * answer.length);
        JsonWriter.write(answer, description(type), text);
        return text.toString(StandardCharsets.UTF_8);
    }
}
