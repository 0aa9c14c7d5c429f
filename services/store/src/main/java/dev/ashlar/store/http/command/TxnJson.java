package dev.ashlar.store.http.command;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import com.fasterxml.jackson.core.JsonGenerator;

import dev.ashlar.common.Limits;
import dev.ashlar.store.api.JsonText;
import dev.ashlar.store.http.JsonFields;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.command.TxnCompare;
import dev.ashlar.store.kv.command.TxnOp;
import dev.ashlar.store.kv.command.TxnResult;
import dev.ashlar.store.kv.row.ContentTypes;
import dev.ashlar.store.kv.row.Item;

/**
 * Parses a transaction, and writes its response as JSON. A value is base64 in {@code value}, or text in {@code text}.
 * Pure.
 */
final class TxnJson {
    private static final Set<String> TXN = Set.of("if", "then", "else", KeyedWrites.REPLAY);
    private static final Set<String> COMPARE = Set.of("key", "revision", "absent", "exists", "value", "text");
    private static final Set<String> OP = Set.of("op", "key", "value", "text", "content_type", "ttl");

    private TxnJson() {}

    static JsonFields fields(byte[] body) {
        return JsonFields.parse(body, "the transaction", TXN);
    }

    static KvCommand.Txn parse(JsonFields txn) {
        List<TxnCompare> compares = new ArrayList<>();
        for (JsonFields compare : txn.objects("if", Limits.TXN_OPS_MAX, COMPARE)) {
            compares.add(compare(compare));
        }
        List<TxnOp> then = ops(txn.objects("then", Limits.TXN_OPS_MAX, OP));
        List<TxnOp> otherwise = ops(txn.objects("else", Limits.TXN_OPS_MAX, OP));
        if (compares.isEmpty() && then.isEmpty() && otherwise.isEmpty()) {
            throw txn.refusal("it has neither 'if' nor 'then' nor 'else'");
        }
        return new KvCommand.Txn(compares, then, otherwise);
    }

    private static TxnCompare compare(JsonFields compare) {
        String key = compare.text("key");
        boolean revision = compare.has("revision");
        boolean value = compare.has("value") || compare.has("text");
        boolean absent = compare.isTrue("absent");
        boolean exists = compare.isTrue("exists");
        if ((revision ? 1 : 0) + (value ? 1 : 0) + (absent ? 1 : 0) + (exists ? 1 : 0) != 1) {
            throw compare.refusal("one of 'revision', 'absent', 'exists', 'value' and 'text' is needed, and only one");
        }
        return value
                ? new TxnCompare.Value(key, compare.bytes("value", "text"))
                : new TxnCompare.Revision(
                        key,
                        absent
                                ? Precondition.ABSENT
                                : exists
                                        ? Precondition.EXISTS
                                        : new Precondition.AtRevision(compare.number("revision", 1)));
    }

    private static List<TxnOp> ops(List<JsonFields> objects) {
        List<TxnOp> ops = new ArrayList<>();
        for (JsonFields op : objects) {
            String key = op.text("key");
            ops.add(
                    switch (op.text("op")) {
                        case "get" -> new TxnOp.Get(bare(op, key));
                        case "delete" -> new TxnOp.Delete(bare(op, key));
                        case "put" ->
                            new TxnOp.Put(new KvCommand.Put(
                                    key,
                                    op.bytes("value", "text"),
                                    op.textOrNothing("content_type").orElse(ContentTypes.DEFAULT),
                                    Precondition.NONE,
                                    op.ttlMs()));
                        default -> throw op.refusal("'op' must be put, get or delete");
                    });
        }
        return ops;
    }

    private static String bare(JsonFields op, String key) {
        for (String name : List.of("value", "text", "content_type", "ttl")) {
            if (op.has(name)) {
                throw op.refusal("'" + name + "' is for put only");
            }
        }
        return key;
    }

    static String response(KvCommand.Txn txn, KvResult.TxnDone done) {
        List<TxnOp> steps = done.succeeded() ? txn.then() : txn.otherwise();
        return JsonText.object(json -> {
            json.writeBooleanField("succeeded", done.succeeded());
            json.writeArrayFieldStart("results");
            for (int i = 0; i < steps.size(); i++) {
                writeResult(json, steps.get(i).key(), done.results().get(i));
            }
            json.writeEndArray();
            json.writeNumberField("revision", done.revision());
        });
    }

    private static void writeResult(JsonGenerator json, String key, TxnResult result) throws IOException {
        json.writeStartObject();
        json.writeStringField(
                "op",
                switch (result) {
                    case TxnResult.Got got -> "get";
                    case TxnResult.Written written -> "put";
                    case TxnResult.Deleted deleted -> "delete";
                });
        json.writeStringField("key", key);
        switch (result) {
            case TxnResult.Got(Optional<Item> item) -> {
                json.writeBooleanField("found", item.isPresent());
                if (item.isPresent()) {
                    json.writeBinaryField("value", item.get().value());
                    json.writeNumberField("revision", item.get().revision());
                    json.writeStringField("content_type", item.get().contentType());
                }
            }
            case TxnResult.Written(long revision, boolean created) -> {
                json.writeNumberField("revision", revision);
                json.writeBooleanField("created", created);
            }
            case TxnResult.Deleted(long revision) -> {
                json.writeBooleanField("deleted", revision > 0);
                if (revision > 0) {
                    json.writeNumberField("revision", revision);
                }
            }
        }
        json.writeEndObject();
    }
}
