package dev.ashlar.store.http.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.forward.command.CommandCall;
import dev.ashlar.store.http.JsonFields;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.Precondition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** An item that cannot be served is answered, and those after it are served. */
class BatchPipeTest {
    private final List<String> answers = new ArrayList<>();

    private void answer(BatchPipe.Origin origin, Outcome outcome) {
        answers.add(origin.key() + " " + BatchItem.status(outcome));
    }

    private static CommandCall delete(String key) {
        return CommandCall.of(new KvCommand.Delete(key, Precondition.NONE));
    }

    @Test
    void aRefusalOfWhoAppliesBecomesTheAnswerOfItsItems() {
        BatchPipe pipe = new BatchPipe(
                (shard, calls, done) -> {
                    if (BatchItem.key(calls.getFirst().command()).equals("bad")) {
                        throw new ApiException(ErrorCode.INVALID_ARGUMENT, "planted");
                    }
                    done.accept(calls.stream()
                            .<Outcome>map(call -> new Outcome.Applied(new KvResult.Deleted(1)))
                            .toList());
                },
                this::answer,
                () -> {});
        for (String key : List.of("a", "bad", "b")) {
            pipe.offer(0, 1, delete(key));
            pipe.send();
        }
        pipe.offer(1, 1, delete("c"));
        pipe.send();
        assertThat(answers).containsExactly("a 204", "bad 400", "b 204", "c 204");
        assertThat(pipe.isEmpty()).isTrue();
    }

    /** Regression: the first write of a batch had a log entry of its own, for which all others waited. */
    @Test
    void writesOfAShardThatAreThereGoTogether() {
        List<String> submitted = new ArrayList<>();
        BatchPipe pipe = new BatchPipe(
                (shard, calls, done) -> submitted.add(shard + ": "
                        + calls.stream()
                                .map(call -> BatchItem.key(call.command()))
                                .toList()),
                this::answer,
                () -> {});
        pipe.offer(0, 1, delete("a"));
        pipe.offer(1, 2, delete("b"));
        pipe.offer(0, 3, delete("c"));
        assertThat(submitted).isEmpty();

        pipe.send();
        pipe.offer(0, 4, delete("d"));
        pipe.send();

        assertThat(submitted).containsExactlyInAnyOrder("0: [a, c]", "1: [b]");
    }

    @Test
    void anIdempotencyKeyHasTheSameRuleAsTheHeader() {
        String longest = "é".repeat(Limits.IDEMPOTENCY_KEY_BYTES_MAX / 2);
        assertThat(parse(longest).idempotencyKey()).contains(longest);
        for (String bad : new String[] {"", longest + "x", "\\ud800"}) {
            assertThatThrownBy(() -> parse(bad))
                    .isInstanceOfSatisfying(ApiException.class, refused -> assertThat(refused.code())
                            .isEqualTo(ErrorCode.INVALID_ARGUMENT));
        }
    }

    private static CommandCall parse(String idempotencyKey) {
        String item = "{\"op\":\"delete\",\"key\":\"a\",\"idempotency_key\":\"" + idempotencyKey + "\"}";
        return BatchItem.parse(
                JsonFields.parse(item.getBytes(java.nio.charset.StandardCharsets.UTF_8), "the line", BatchItem.FIELDS),
                Optional.empty(),
                Precondition.ABSENT);
    }
}
