package dev.ashlar.store.http.command;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.forward.command.CommandCall;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;

import static org.assertj.core.api.Assertions.assertThat;

/** What a client is told of the deletion of a range, for what the shards say of its parts. */
class RangePartsTest {
    private static final Outcome LOST = problem(ErrorCode.TIMEOUT);
    private static final Outcome NO_LEADER = problem(ErrorCode.NO_LEADER);
    private static final Outcome DISK_FULL = problem(ErrorCode.DISK_FULL);

    private final List<CommandCall> calls = new ArrayList<>();

    private static Outcome problem(ErrorCode code) {
        return new Outcome.Failed(new ApiException(code, "Nothing was changed, or who knows"));
    }

    private static Outcome deleted(long keys) {
        return part(keys, "");
    }

    private static Outcome part(long keys, String lastKey) {
        return new Outcome.Applied(new KvResult.RangeDeleted(keys, 7, lastKey));
    }

    /** Each list is what one shard says, in order; the answer as a text. */
    @SafeVarargs
    private String outcome(List<Outcome>... shards) {
        Map<Integer, Integer> parts = new HashMap<>();
        List<String> answers = new ArrayList<>();
        RangeParts.Listener listener = new RangeParts.Listener() {
            @Override
            public void deleted(long keys, boolean atomic) {
                answers.add("deleted " + keys + (atomic ? " at once" : " in parts"));
            }

            @Override
            public void failed(int shard, ApiException problem) {
                answers.add(problem.code().code() + " of shard " + shard);
            }
        };
        new RangeParts(
                        (shard, call, done) -> {
                            calls.add(call);
                            done.accept(shards[shard].get(parts.merge(shard, 1, Integer::sum) - 1));
                        },
                        listener)
                .delete("p/", shards.length, Optional.of("k"));
        assertThat(answers).hasSize(1);
        return answers.getFirst();
    }

    /** Regression: the answer was "nothing was changed" although other shards had deleted their part. */
    @Test
    void aProblemThatSaysNothingWasChangedIsTheAnswerOnlyWhenNothingWas() {
        assertThat(outcome(List.of(LOST), List.of(NO_LEADER))).isEqualTo("timeout of shard 0");
        assertThat(outcome(List.of(NO_LEADER), List.of(LOST))).isEqualTo("timeout of shard 1");
        assertThat(outcome(List.of(deleted(10)), List.of(NO_LEADER))).isEqualTo("timeout of shard 1");
        assertThat(outcome(List.of(DISK_FULL), List.of(deleted(10)))).isEqualTo("timeout of shard 0");
        assertThat(outcome(List.of(part(10, "p/9"), NO_LEADER))).isEqualTo("timeout of shard 0");
        assertThat(outcome(List.of(deleted(0)), List.of(NO_LEADER))).isEqualTo("no_leader of shard 1");
        assertThat(outcome(List.of(DISK_FULL), List.of(deleted(0)))).isEqualTo("disk_full of shard 0");
    }

    /** No repetition could mend it, and a client that tries again on a timeout would never end. */
    @Test
    void aRequestThatAShardRefusesForGoodIsNotToBeRepeated() {
        Outcome refused = problem(ErrorCode.INVALID_ARGUMENT);
        assertThat(outcome(List.of(deleted(10)), List.of(refused))).isEqualTo("invalid_argument of shard 1");
        assertThat(outcome(List.of(NO_LEADER), List.of(refused), List.of(LOST)))
                .isEqualTo("invalid_argument of shard 1");
    }

    @Test
    void everyPartHasAnIdempotencyKeyOfItsOwnThatARepetitionFindsAgain() {
        List<Outcome> parts = List.of(part(10, "p/3"), part(10, "p/6"), deleted(5));
        outcome(parts);
        outcome(parts);
        assertThat(calls).hasSize(6);
        assertThat(calls.get(1).command()).isEqualTo(new KvCommand.DeleteRange("p/", "p/3", 7));
        assertThat(calls.subList(3, 6)).isEqualTo(calls.subList(0, 3));
        assertThat(calls.stream().map(call -> call.idempotencyKey().orElse("")).distinct())
                .hasSize(3)
                .contains("k")
                .doesNotContain("");
    }
}
