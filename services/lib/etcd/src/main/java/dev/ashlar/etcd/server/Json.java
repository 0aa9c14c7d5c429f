package dev.ashlar.etcd.server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;

import dev.ashlar.etcd.proto.Etcd;
import dev.ashlar.etcd.state.EtcdError;

/**
 * Messages as JSON, in the form of etcd's gateway: field names with underscores, 64-bit numbers as text, bytes as Base64.
 * The conversion goes by the descriptions of the messages, since a native executable has no reflection for their classes.
 */
final class Json {
    private static final JsonFactory FACTORY = new JsonFactory();
    private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    private Json() {}

    /**
     * Reads the requests in a body, one JSON object after the other. An empty body is one empty request.
     *
     * @param type any message of the kind that is expected
     * @throws dev.ashlar.etcd.state.EtcdException when the text is not valid
     */
    static List<Message> read(String text, Message type) {
        try {
            List<Message> messages = new ArrayList<>();
            for (String one : objects(text)) {
                DynamicMessage.Builder message = DynamicMessage.newBuilder(description(type));
                PARSER.merge(one, message);
                messages.add(type.getParserForType().parseFrom(message.build().toByteString()));
            }
            return messages.isEmpty() ? List.of(type) : messages;
        } catch (IOException | IllegalArgumentException invalid) {
            throw EtcdError.NOT_A_REQUEST.exception();
        }
    }

    /** The description of a message, by its name: a message itself looks for its methods before it tells its description. */
    private static Descriptor description(Message type) {
        return Etcd.getDescriptor().findMessageTypeByName(type.getClass().getSimpleName());
    }

    private static List<String> objects(String text) throws IOException {
        List<String> objects = new ArrayList<>();
        try (JsonParser parser = FACTORY.createParser(text)) {
            while (parser.nextToken() != null) {
                int begin = (int) parser.currentTokenLocation().getCharOffset();
                if (parser.currentToken() != JsonToken.START_OBJECT) {
                    throw new IOException("a request is a JSON object");
                }
                parser.skipChildren();
                objects.add(text.substring(begin, (int) parser.currentLocation().getCharOffset()));
            }
        }
        return objects;
    }

    /** Writes an encoded answer as JSON. */
    static String write(byte[] answer, Message type) {
        try {
            return PRINTER.print(DynamicMessage.parseFrom(description(type), answer));
        } catch (InvalidProtocolBufferException broken) {
            throw new IllegalStateException("an answer that cannot be read", broken);
        }
    }
}
