package dev.ashlar.coordinator.bootstrap;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.BootstrapStatus;

import static dev.ashlar.coordinator.Fixtures.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class BootstrapTableTest {
    /**
     * Notation of the answers: {@code a1} is coordinator a with disk 1 and no state, {@code a1=a1+b1+c1} a coordinator
     * that has formed that group, {@code a2>a1+b1+c1} one that asks to join it, {@code a2>a1+b1+c1:a2+b1+c1} one that has
     * joined and knows these voters, a question mark a coordinator that does not answer. The deciding process is {@code a1}.
     */
    @ParameterizedTest(name = "expect {0}, answers {1}: {2}")
    @CsvSource({
        "1, a1,                               form a1",
        "3, a1 b1 c1,                         form a1 b1 c1",
        "3, c1 a1 b1,                         form a1 b1 c1",
        "3, a1 b1 ?,                          wait: no response yet",
        "3, a1 b1,                            wait: discovery names 2",
        "3, a1 b1 c1 d1,                      wait: discovery names 4",
        "1, a1 b1 c1,                         wait: discovery names 3",
        "3, '',                               wait: discovery names 0",
        // A crash while the group was formed: another coordinator has decided on a group with this disk.
        "3, a1 b1=a1+b1+c1 c1,                join a1 b1 c1",
        "3, a1 b1=a1+b1+c1 ?,                 join a1 b1 c1",
        "3, a1 b1=a1+b1+c1 c2,                join a1 b1 c1",
        // A lost disk beside a formed group.
        "3, a1 b1=a9+b1+c1 c1=a9+b1+c1,       ask a9 b1 c1",
        "3, a1 b1=b1 c1,                      ask b1",
        "3, a1 b1=b1 c1=c1,                   wait: more than one group",
        // Coordinators that joined later.
        "3, a1 b2>a9+b1+c1 c2,                wait: no voter of cluster",
        "3, a1 b2>a9+b1+c1 ?,                 wait: no voter of cluster",
        "3, a1 b2>a9+b1+c1 c1=a9+b1+c1,       ask a9 b1 c1",
        "3, a1 b2>a9+b1+c1:a9+b2+c1 ?,        ask a9 b1 c1",
        // Two groups; one of them has this disk.
        "3, a1 b1=a1+b1+c1 c2=c2+d1+e1,       join a1 b1 c1",
        "3, a1 b1=a1+b1+c1 c2=a1+b1+c2,       wait: this disk is a member of two groups",
        // Two processes with one name, or a list without this process.
        "3, a1 b1 b2,                         wait: different coordinators",
        "3, a1 b1 b1,                         wait: different coordinators",
        "3, b1 c1 d1,                         wait: does not name this process",
        "3, a2 b1 c1,                         wait: does not name this process",
    })
    void decides(int expect, String answers, String expected) {
        Bootstrap.Decision decision = Bootstrap.decide(id("a", 1), expect, answers(answers));
        switch (decision) {
            case Bootstrap.Decision.Form form -> {
                assertThat((form.anew() ? "form " : "join ") + members(form.formation()))
                        .isEqualTo(expected);
            }
            case Bootstrap.Decision.Join join ->
                assertThat("ask " + members(join.formation())).isEqualTo(expected);
            case Bootstrap.Decision.Wait wait -> {
                assertThat(expected).startsWith("wait: ");
                assertThat(wait.reason()).contains(expected.substring("wait: ".length()));
            }
        }
    }

    @ParameterizedTest(name = "last index {0}, answers {1}: {2}")
    @CsvSource({
        "0, a2>a1+b1+c1 b2 c2,                    true",
        "0, a2>a1+b1+c1 b2>a1+b1+c1 c2>a1+b1+c1,  true",
        "1, a2>a1+b1+c1 b2 c2,                    false",
        "0, a2>a1+b1+c1 b2 ?,                     false",
        "0, a2>a1+b1+c1 b2,                       false",
        "0, a2>a1+b1+c1 b2 b3,                    false",
        "0, a2>a1+b1+c1 b2 c2 ?,                  false",
        "0, a2>a1+b1+c1 b2 c1=a1+b1+c1,           false",
        "0, a2>a1+b1+c1 b2 c2>a1+b1+c1:a1+b1+c2,  false",
    })
    void aJoiningCoordinatorIsStrandedOnlyIfAllRespondAndNoneVotes(long lastIndex, String answers, boolean isStranded) {
        Formation joined = Formation.of(ids("a1+b1+c1")).joinedAs(7);

        assertThat(Rejoin.isStranded(joined, lastIndex, 3, answers(answers))).isEqualTo(isStranded);
    }

    @Test
    void aJoiningCoordinatorThatExpectsOnlyItselfIsNeverStranded() {
        assertThat(Rejoin.isStranded(Formation.of(ids("a1")).joinedAs(7), 0, 1, answers("b1>a1")))
                .isFalse();
    }

    private static String members(Formation formation) {
        return String.join(
                " ",
                formation.members().stream()
                        .map(StoreId::parse)
                        .map(member -> member.name() + Long.parseLong(member.diskId(), 16))
                        .toList());
    }

    @Test
    void foundingMembersComputeSameFormation() {
        Formation one = Formation.of(List.of("b.0000000000000002", "a.0000000000000001"));
        Formation other = Formation.of(List.of("a.0000000000000001", "b.0000000000000002"));
        assertThat(one).isEqualTo(other);
        assertThat(one.voters())
                .extracting(voter -> voter.nodeId() + "#" + voter.replicaId())
                .containsExactly("a.0000000000000001#1", "b.0000000000000002#2");
        assertThat(Formation.of(List.of("a.0000000000000001")).clusterId()).isNotEqualTo(one.clusterId());
    }

    /** Three processes ask, decide, crash and restart in any order; they keep their disks. */
    @Test
    @Tag("slow")
    void crashesNeverFormTwoGroups() {
        for (long seed = 0; seed < 20_000; seed++) {
            Random random = new Random(seed);
            Formation[] disks = new Formation[3];
            boolean[] running = new boolean[3];
            for (int step = 0; step < 60; step++) {
                int i = random.nextInt(3);
                if (random.nextInt(4) == 0) {
                    running[i] = !running[i];
                } else if (running[i] && disks[i] == null) {
                    decide(disks, running, i);
                }
            }
            Arrays.fill(running, true);
            for (int i : new int[] {0, 1, 2}) {
                if (disks[i] == null) {
                    decide(disks, running, i);
                }
            }
            Set<Formation> groups = new HashSet<>(Arrays.asList(disks));
            assertThat(groups).as("seed %d", seed).hasSize(1).doesNotContainNull();
        }
    }

    private static void decide(Formation[] disks, boolean[] running, int self) {
        StringBuilder answers = new StringBuilder();
        for (int i = 0; i < disks.length; i++) {
            String name = (char) ('a' + i) + "1";
            answers.append(running[i] ? name + (disks[i] == null ? "" : "=a1+b1+c1") : "?")
                    .append(' ');
        }
        String name = String.valueOf((char) ('a' + self));
        if (Bootstrap.decide(id(name, 1), 3, answers(answers.toString().strip()))
                instanceof Bootstrap.Decision.Form form) {
            disks[self] = form.formation();
        }
    }

    @Test
    void theFileKeepsTheDecision(@TempDir Path directory) throws IOException {
        FormationFile file = new FormationFile(directory);
        assertThat(file.read()).isEqualTo(new FormationFile.Content(Optional.empty(), false, 0));
        FormationFile.Content content = file.read()
                .withIncarnation(7)
                .withFormation(Formation.of(List.of("a.0000000000000001")))
                .asStarted();
        file.write(content);
        assertThat(new FormationFile(directory).read()).isEqualTo(content);
        FormationFile.Content joined =
                content.withFormation(content.formation().orElseThrow().joinedAs(1_700_000_000_000L));
        file.write(joined);
        assertThat(new FormationFile(directory).read()).isEqualTo(joined);
        Files.writeString(directory.resolve("formation"), "incarnation=7\ncluster_id=x\nmembers=what\n");
        assertThatThrownBy(file::read).isInstanceOf(IOException.class).hasMessageContaining("damaged");
    }

    private static List<Answer> answers(String text) {
        return Arrays.stream(text.split(" "))
                .filter(word -> !word.isEmpty())
                .map(word -> new Answer("http://" + word, status(word)))
                .toList();
    }

    private static Optional<BootstrapStatus> status(String word) {
        if (word.equals("?")) {
            return Optional.empty();
        }
        String[] parts = word.split("[=>:]", -1);
        List<String> members = parts.length == 1 ? List.of() : ids(parts[1]);
        boolean joins = word.contains(">");
        List<String> voters = joins ? ids(parts[parts.length - 1]) : List.of();
        StoreId id = parse(parts[0]);
        String clusterId = members.isEmpty() ? "" : Formation.of(members).clusterId();
        return Optional.of(new BootstrapStatus(
                id.name(), id.diskId(), "", "", clusterId, members, 0, joins ? 7 : 0, null, List.of(), voters));
    }

    private static List<String> ids(String text) {
        return Arrays.stream(text.split("\\+"))
                .map(member -> parse(member).toString())
                .toList();
    }

    private static StoreId parse(String word) {
        return id(word.substring(0, 1), Integer.parseInt(word.substring(1)));
    }
}
