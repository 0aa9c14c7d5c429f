package dev.ashlar.access.token;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;

import dev.ashlar.common.Limits;

/**
 * Parser of token files. The file for clients has this form:
 *
 * <p>{@code {"tokens":[{"token_sha256":"…","name":"…","grants":[{"prefix":"app/","role":"read|write"}]}]}}
 *
 * <p>Parsing is strict, so that a mistyped field cannot give a token unintended permissions. The grant
 * {@code {"role":"admin"}} takes no prefix. A grant with a {@code "keyspace"} applies only to that keyspace, and its
 * prefix is optional.
 */
final class TokenParser {
    /** Minimum length of a peer token, against guessing: 32 characters of base64 are 192 bits. */
    static final int PEER_TOKEN_CHARS_MIN = 32;

    private static final ObjectMapper JSON = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();
    private static final int SHA_256_HEX_CHARS = 64;

    private TokenParser() {}

    /** Parses the file of client tokens. Returns each token with the SHA-256 of its secret. */
    static List<Map.Entry<byte[], Token>> clients(byte[] file) throws BadTokenFileException {
        JsonNode root;
        try {
            root = JSON.readTree(file);
        } catch (JsonProcessingException bad) {
            // Omit the JSON parser's message, which would quote the file's contents.
            throw new BadTokenFileException("it is not JSON (line "
                    + (bad.getLocation() == null ? "?" : bad.getLocation().getLineNr()) + ")");
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
        requireKnownFields(root, "the file", Set.of("tokens"));
        JsonNode tokens = root.path("tokens");
        if (!tokens.isArray() || tokens.size() > Limits.TOKENS_MAX) {
            throw new BadTokenFileException("\"tokens\" must be a list of at most " + Limits.TOKENS_MAX);
        }
        List<Map.Entry<byte[], Token>> read = new ArrayList<>();
        Set<String> hashes = new HashSet<>();
        for (int i = 0; i < tokens.size(); i++) {
            String where = "tokens[" + i + "]";
            requireKnownFields(tokens.get(i), where, Set.of("token_sha256", "name", "grants"));
            String hash = tokens.get(i).path("token_sha256").asText("");
            if (!hash.matches("[0-9a-fA-F]{" + SHA_256_HEX_CHARS + "}")) {
                throw new BadTokenFileException(where + ": \"token_sha256\" must be 64 hexadecimal digits");
            }
            if (!hashes.add(hash.toLowerCase(java.util.Locale.ROOT))) {
                throw new BadTokenFileException(where + ": the same \"token_sha256\" occurs twice");
            }
            read.add(Map.entry(HexFormat.of().parseHex(hash), token(tokens.get(i), where)));
        }
        return read;
    }

    private static Token token(JsonNode node, String where) throws BadTokenFileException {
        String name = node.path("name").asText("");
        if (!name.matches("[\\w .@:/-]{1," + Limits.IDENTITY_CHARS_MAX + "}")) {
            throw new BadTokenFileException(where + ": \"name\" must be 1 to " + Limits.IDENTITY_CHARS_MAX
                    + " letters, digits, blanks or .@:/-_");
        }
        JsonNode grants = node.path("grants");
        if (!grants.isArray() || grants.isEmpty() || grants.size() > Limits.GRANTS_PER_TOKEN_MAX) {
            throw new BadTokenFileException(
                    where + ": \"grants\" must be a list of 1 to " + Limits.GRANTS_PER_TOKEN_MAX);
        }
        List<Grant> read = new ArrayList<>();
        Map<String, List<Grant>> keyspaces = new HashMap<>();
        for (int i = 0; i < grants.size(); i++) {
            String here = where + ".grants[" + i + "]";
            Grant grant = grant(grants.get(i), here);
            (grants.get(i).has("keyspace")
                            ? keyspaces.computeIfAbsent(keyspace(grants.get(i), here), first -> new ArrayList<>())
                            : read)
                    .add(grant);
        }
        keyspaces.replaceAll((_, own) -> List.copyOf(own));
        return new Token(name, List.copyOf(read), Map.copyOf(keyspaces));
    }

    private static String keyspace(JsonNode node, String where) throws BadTokenFileException {
        String name = node.path("keyspace").asText("");
        if (!name.matches("[a-z]([-a-z0-9]{0,61}[a-z0-9])?")) {
            throw new BadTokenFileException(where + ": \"keyspace\" must be the name of a keyspace");
        }
        return name;
    }

    private static Grant grant(JsonNode node, String where) throws BadTokenFileException {
        requireKnownFields(node, where, Set.of("keyspace", "prefix", "role"));
        Role role =
                switch (node.path("role").asText("")) {
                    case "read" -> Role.READ;
                    case "write" -> Role.WRITE;
                    case "admin" -> Role.ADMIN;
                    default -> throw new BadTokenFileException(where + ": \"role\" must be read, write or admin");
                };
        if (role == Role.ADMIN && node.has("prefix")) {
            throw new BadTokenFileException(where + ": admin is for everything, it takes no \"prefix\"");
        }
        boolean needsPrefix = role != Role.ADMIN && !node.has("keyspace");
        if ((needsPrefix || node.has("prefix")) && !node.path("prefix").isTextual()) {
            throw new BadTokenFileException(where + ": \"prefix\" is missing; \"\" is for all keys");
        }
        String prefix = node.path("prefix").asText("");
        if (prefix.getBytes(StandardCharsets.UTF_8).length > Limits.KEY_BYTES_MAX) {
            throw new BadTokenFileException(where + ": \"prefix\" is longer than a key can be");
        }
        return new Grant(prefix, role);
    }

    private static void requireKnownFields(JsonNode node, String where, Set<String> fields)
            throws BadTokenFileException {
        if (!node.isObject()) {
            throw new BadTokenFileException(where + " must be an object");
        }
        for (Iterator<String> names = node.fieldNames(); names.hasNext(); ) {
            String name = names.next();
            if (!fields.contains(name)) {
                throw new BadTokenFileException(where + ": the only fields are "
                        + String.join(", ", fields.stream().sorted().toList()));
            }
        }
    }

    /**
     * Parses the tokens with which the cluster's processes authenticate to each other, one per line. A process sends
     * the first token and accepts any of them, which allows rotation.
     */
    static List<String> peers(byte[] file) throws BadTokenFileException {
        List<String> tokens = new String(file, StandardCharsets.UTF_8)
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
        if (tokens.isEmpty() || tokens.size() > Limits.PEER_TOKENS_MAX) {
            throw new BadTokenFileException("it must have 1 to " + Limits.PEER_TOKENS_MAX + " lines");
        }
        if (tokens.stream().anyMatch(token -> !token.matches("[\\x21-\\x7e]{" + PEER_TOKEN_CHARS_MIN + ",512}"))) {
            throw new BadTokenFileException(
                    "a line must be " + PEER_TOKEN_CHARS_MIN + " to 512 printable characters without blanks");
        }
        return tokens;
    }
}
