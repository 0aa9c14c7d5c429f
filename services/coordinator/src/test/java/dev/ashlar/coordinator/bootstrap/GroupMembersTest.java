package dev.ashlar.coordinator.bootstrap;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.Alarms;
import dev.ashlar.common.cluster.BootstrapStatus;
import dev.ashlar.common.cluster.MemberProgress;
import dev.ashlar.common.cluster.ProcessReport;
import dev.ashlar.raft.GroupStatus;
import dev.ashlar.raft.Member;

import static dev.ashlar.coordinator.Fixtures.id;
import static org.assertj.core.api.Assertions.assertThat;

class GroupMembersTest {
    private static final String CLUSTER = "11111111-2222-3333-4444-555555555555";
    private static final long COMMITTED = 1_000;

    /**
     * Notation of members and answers: {@code a1} is coordinator a with disk 1; {@code c2+} asks to join, {@code c2!}
     * belongs to another cluster, a question mark does not answer. The leader is {@code a1}; replica numbers are
     * derived from name and disk. Of those that answer, {@code ~} is silent to the leader, {@code _} stores entries late,
     * {@code #} has a full disk, and {@code *} a damaged state.
     */
    @ParameterizedTest(name = "voters {0}, learner {1} with {2} entries, answers {3}: {4}")
    @CsvSource({
        "a1 b1 c1, '', 0,    a1 b1 c1,         ''",
        "a1 b1 c1, '', 0,    a1 b1 ?,          ''",
        // A lost disk.
        "a1 b1 c1, '', 0,    a1 b1 c2,         ''", // c2 has not asked to join yet
        "a1 b1 c1, '', 0,    a1 b1 c2!,        ''",
        "a1 b1 c1, '', 0,    a1 b1 c2+,        add c2",
        "a1 b1 c1, c2, 100,  a1 b1 c2+,        ''", // c2 lags behind
        "a1 b1 c1, c2, 1000, a1 b1 c2+,        remove c1",
        "a1 b1 c1, c2, 1000, a1 ? c2+,         ''", // b1 is needed for the quorum
        "a1 b1,    c2, 1000, a1 b1 c2+,        promote c2",
        "a1 b1 c2, '', 0,    a1 b1 c2+,        ''",
        // The learner lost its disk again, or went away.
        "a1 b1 c1, c2, 1000, a1 b1 c3+,        remove c2",
        "a1 b1 c1, c2, 1000, a1 b1 ?,          ''",
        // Discovery does not name a voter: DNS omits a pod that has no address yet.
        "a1 b1 c1, '', 0,    a1 b1,            ''",
        "a1 b1 c1 d1 e1, '', 0, a1 b1 c1,      ''",
        // A response over HTTP does not make a member healthy.
        "a1 b1,    c2, 1000, a1 b1 c2~+,       ''",
        "a1 b1,    c2, 1000, a1 b1 c2_+,       ''",
        "a1 b1,    c2, 1000, a1 b1 c2#+,       ''",
        "a1 b1 c1, c2, 1000, a1 b1~ c2+,       ''",
        "a1 b1 c1, c2, 1000, a1 b1# c2+,       ''",
        "a1 b1 c1, c2, 1000, a1 b1_ c2+,       remove c1", // the group depends on b1 already
        "a1 b1 c1, d1, 1000, a1 b1# c1~ d1+,   ''",
        "a1 b1,    c2, 1000, a1 b1 c2*+,       ''",
        "a1 b1 c1, c2, 1000, a1 b1 c2*+,       ''",
        "a1 b1,    c2, 1000, a1 b1* c2+,       promote c2",
        "a1 b1 c1, c2, 1000, a1 b1* c2+,       remove c1", // b1 still stores entries
        // More coordinators.
        "a1 b1 c1, '', 0,    a1 b1 c1 d1+ e1+, add d1",
        "a1 b1 c1, d1, 1000, a1 b1 c1 d1+ e1+, promote d1",
    })
    void decides(String voters, String learner, long matched, String answers, String expected) {
        assertThat(decide(COMMITTED, voters, learner, matched, answers)).isEqualTo(expected);
    }

    /** Regression: a learner that had never heard the leader counted as caught up. */
    @ParameterizedTest(name = "voters {0}, learner {1} with {2} entries, answers {3}: {4}")
    @CsvSource({
        "a1 b1 c1, c2, 0, a1 b1 c2+,    ''",
        "a1 b1 c1, c2, 1, a1 b1 c2+,    remove c1",
        "a1 b1,    c2, 0, a1 b1 c2+,    ''",
        "a1 b1,    c2, 1, a1 b1 c2+,    promote c2",
        "a1 b1 c1, d1, 0, a1 b1 c1 d1+, ''",
    })
    void waitsForTheLearnersFirstAcknowledgementWhileTheLogIsShort(
            String voters, String learner, long matched, String answers, String expected) {
        assertThat(decide(40, voters, learner, matched, answers)).isEqualTo(expected);
    }

    /** The coordinators a to e have the ordinals 0 to 4. The first voter leads, {@code <} is stopping, and {@code ^} was the third founding member. */
    @ParameterizedTest(name = "{0} wanted, voters {1}, learner {2}, answers {3}: {4}")
    @CsvSource({
        "3, a1 b1 c1 d1 e1, '', a1 b1 c1 d1 e1,  remove e1",
        "3, a1 b1 c1 d1 e1, '', a1 b1 c1,        remove e1",
        "3, a1 b1 c1 d1 e1, '', a1 b1 ? ? e1,    remove d1", // e1 is still needed
        "3, a1 b1 c1 d1,    '', a1 b1 c1 d1 e1+, remove d1",
        "3, a1 b1 c1,       '', a1 b1 c1 d1+,    ''",
        "3, a1 b1 c1,       d1, a1 b1 c1 d1+,    remove d1",
        "1, a1 b1,          '', a1 b1,           remove b1",
        "2, a1 b1 c1,       '', a1 ? c1,         ''",
        "2, a1 b1 c1,       '', a1 b1# c1,       ''",
        "2, a1 b1 c1,       '', a1 b2+ c1,       add b2",
        "2, c1 a1 b1,       '', a1~ b1 c1,       hand over to b1",
        "1, c1 a1 b1,       '', ? b1 c1,         ''",
        // A removed member returns with its disk. A founding one must first give it up (RejoinTest).
        "3, a1 b1,          '', a1 b1 c1^,       ''",
        "3, a1 b1,          '', a1 b1 c1+,       add c1",
        "3, a1 b1,          '', a1 b1 c1<+,      ''",
        "3, a1 b1 c2,       '', a1 b1 c1^,       ''",
    })
    void followsTheStatefulSet(int wanted, String voters, String learner, String answers, String expected) {
        assertThat(decide(COMMITTED, voters, learner, COMMITTED, answers, Optional.of(wanted)))
                .isEqualTo(expected);
    }

    private static String decide(long committed, String voters, String learner, long matched, String answers) {
        return decide(committed, voters, learner, matched, answers, Optional.empty());
    }

    private static String decide(
            long committed, String voters, String learner, long matched, String answers, Optional<Integer> wanted) {
        Map<Member, Long> matches = new HashMap<>();
        List<Member> learners = members(learner);
        learners.forEach(member -> matches.put(member, matched));
        GroupStatus status = new GroupStatus(
                0,
                members(voters).getFirst(),
                GroupStatus.Role.LEADER,
                3,
                Optional.of(members(voters).getFirst()),
                committed,
                committed,
                committed,
                committed,
                7,
                members(voters),
                learners,
                matches);
        List<MemberProgress> progress = members(voters + " " + learner).stream()
                .map(member -> new MemberProgress(
                        member.replicaId(),
                        true,
                        answers.contains(word(member) + "~") ? 4_000 : 0,
                        answers.contains(word(member) + "_") ? 4_000 : 0))
                .toList();
        return GroupMembers.decide(CLUSTER, status, progress, answers(answers), wanted)
                .map(change -> switch (change) {
                    case GroupMembers.Change.AddLearner add -> "add " + word(add.member());
                    case GroupMembers.Change.Promote promote -> "promote " + word(promote.member());
                    case GroupMembers.Change.Remove remove -> "remove " + word(remove.member());
                    case GroupMembers.Change.HandOver handOver -> "hand over to " + word(handOver.member());
                })
                .orElse("");
    }

    private static List<Answer> answers(String text) {
        List<Answer> answers = new ArrayList<>();
        for (String word : text.split(" ")) {
            Optional<BootstrapStatus> status = word.equals("?") ? Optional.empty() : Optional.of(status(word));
            answers.add(new Answer("http://" + word, status));
        }
        return answers;
    }

    private static BootstrapStatus status(String word) {
        StoreId id = parse(word);
        return new BootstrapStatus(
                id.name(),
                id.diskId(),
                "",
                "",
                word.endsWith("!") ? "another" : CLUSTER,
                word.contains("^")
                        ? members("a1 b1 " + word).stream().map(Member::nodeId).toList()
                        : List.of("a.0000000000000001"),
                1,
                word.endsWith("+") || word.endsWith("!") ? replica(word) : 0,
                new ProcessReport(
                        "", 1, word.contains("<") ? "stopping" : "serving", "", "", alarms(word), List.of(), "", ""),
                List.of(),
                List.of());
    }

    private static List<String> alarms(String word) {
        if (word.contains("*")) {
            return List.of(Alarms.STATE_DAMAGED);
        }
        return word.contains("#") ? List.of(Alarms.DISK_FULL) : List.of();
    }

    private static long replica(String word) {
        return Long.parseLong(word.substring(0, 2), 16);
    }

    private static List<Member> members(String text) {
        List<Member> members = new ArrayList<>();
        for (String word : text.split(" ")) {
            if (!word.isEmpty()) {
                StoreId id = parse(word);
                members.add(new Member(id.toString(), replica(word)));
            }
        }
        return members;
    }

    private static StoreId parse(String word) {
        return id("coordinator-" + (word.charAt(0) - 'a'), Integer.parseInt(word.substring(1, 2)));
    }

    private static String word(Member member) {
        return Long.toHexString(member.replicaId());
    }
}
