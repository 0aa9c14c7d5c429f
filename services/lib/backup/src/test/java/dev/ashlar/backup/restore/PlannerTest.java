package dev.ashlar.backup.restore;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.backup.Samples;
import dev.ashlar.backup.file.Checkpoint;
import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.restore.Target.State;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.EmptySeed;
import dev.ashlar.common.backup.ShardManifest;
import dev.ashlar.common.cluster.SeedState;

import static dev.ashlar.backup.Samples.item;
import static dev.ashlar.backup.Samples.keyRow;
import static dev.ashlar.backup.Samples.revisionRow;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The plans for a backup with the keyspaces {@code default} and {@code a}. A cluster is new, except for what its cell
 * says. {@code a=@all} is an unfinished restore of the whole backup, {@code a=@a} one of that keyspace, and {@code a=@x} one
 * of another backup. In a plan, {@code +a} sets the limits, {@code [a} closes, {@code [a!} also ends the leases, {@code #a}
 * counts and {@code a]} opens. {@code d} is {@code default}. A Job selects one keyspace by its snapshot. The backup is logical
 * unless the request says {@code checkpoint}. {@code own} is a cluster that began from this restore's seed, and
 * {@code first} the plan right after the empty seed, which {@code form} lists.
 */
class PlannerTest {
    private final Contents backup;

    PlannerTest() throws IOException {
        byte[] file = Samples.backup(
                item("k", "1"),
                keyRow("k", "1", 0),
                revisionRow(2),
                BackupItem.keyspace("a", 100, 0),
                keyRow("k", "1", 0),
                revisionRow(2));
        backup = Contents.verify(new ByteArrayInputStream(file), Samples.silent());
    }

    @ParameterizedTest(name = "{0} with {1}")
    @CsvSource(delimiter = '|', textBlock = """
        -                  | -                            | [d! +a [a! raise [kv write #d #a a] d] kv]
        -                  | d=IN_USE leases              | [d! +a [a! raise [kv write #d #a a] d] kv]
        -                  | d=FINISHED leases            | [d! +a [a! raise [kv write #d #a a] d] kv]
        -                  | d=@all a=@all                | [d! [a! raise [kv write #d #a a] d] kv]
        separate           | shards=3                     | [d! +a [a! raise [kv write #d #a a] d] kv]
        job                | -                            | [d! +a [a! raise mark [kv write #d #a a] d] kv]
        job resume         | keys d=@all a=@all           | [d [a raise [kv write #d #a a] d] kv]
        job resume         | keys d=FINISHED a=FINISHED   | look
        resume             | -                            | [d +a [a raise [kv write #d #a a] d] kv]
        resume             | d=IN_USE leases              | [d! +a [a! raise [kv write #d #a a] d] kv]
        resume             | closed d=@all a=@all b=@x    | [d [a raise [kv write #d #a a] d] kv]
        resume             | closed d=@all a=FINISHED     | [d raise [kv write #d d] kv]
        resume             | closed d=FINISHED a=FINISHED | raise [kv write kv]
        resume             | keys d=FINISHED a=FINISHED   | look
        resume             | d=FINISHED a=FINISHED leases | look
        resume             | keys d=FINISHED a=IN_USE     | look conflict
        resume             | keys d=@all a=@all format3   | [d [a raise [kv write #d #a a] d] kv]
        only=d             | a=@x                         | [d raise [kv write #d d] kv]
        only=d             | shards=3                     | +d [d d>d #d d]
        only=a             | keys b=@x                    | +a [a a>a #a a]
        only=a resume      | a=EMPTY                      | +a [a a>a #a a]
        only=a resume      | a=@a                         | [a a>a #a a]
        only=a resume      | a=@all                       | [a a>a #a a]
        only=a as=b resume | b=@a                         | [b a>b #b b]
        only=b resume      | b=@a                         | [b a>b #b b]
        only=a resume      | a=FINISHED needs=0           | ''
        job only=a         | keys                         | +a [a mark a>a #a a]
        job only=a resume  | keys a=@a                    | [a a>a #a a]
        job only=a resume  | keys a=FINISHED needs=1      | ''
        only=a prefix      | a=IN_USE needs=40            | prefix
        only=a prefix      | a=IN_USE needs=41 login      | prefix
        """)
    void steps(String request, String cluster, String expected) {
        assertSteps(request, cluster, expected);
    }

    @ParameterizedTest(name = "{0} with {1}")
    @CsvSource(delimiter = '|', textBlock = """
        checkpoint          | seed=WAITING                         | seed await #a #d a] d] kv]
        checkpoint job      | seed=WAITING                         | seed await #a #d a] d] kv]
        checkpoint resume   | seed=COPYING own closed d=@all b=@x  | await #d d] kv]
        checkpoint job      | seed=COPYING own closed d=@all b=@x  | await #d d] kv]
        checkpoint resume   | seed=FORMED own closed               | await kv]
        checkpoint job      | seed=FORMED own                      | ''
        -                   | seed=WAITING                         | form(d=@all,a=@all<100)
        separate            | seed=WAITING shards=3                | form(d=@all,a=@all<100)
        only=a as=b         | seed=WAITING                         | form(b=@a<100,d=@a.rest)
        only=d              | seed=WAITING shards=3                | form(d=@d)
        resume first        | seed=FORMED closed d=@all a=@all     | [d [a raise [kv write #d #a a] d] kv]
        resume              | seed=FORMED closed d=@all a=@all     | await [d [a raise [kv write #d #a a] d] kv]
        resume              | seed=FORMED                          | [d +a [a raise [kv write #d #a a] d] kv]
        only=a resume first | a=@a                                 | [a a>a #a a] [d d] kv]
        only=a resume       | own a=@a                             | await [a a>a #a a] [d d] kv]
        only=a resume       | own a=FINISHED needs=0               | await [d d] kv]
        only=d resume       | own d=@d shards=3                    | await [d d>d #d d] kv]
        """)
    void stepsWithASeed(String request, String cluster, String expected) {
        assertSteps(request, cluster, expected);
    }

    @ParameterizedTest(name = "{0} with {1}")
    @CsvSource(delimiter = '|', textBlock = """
        checkpoint only=a resume | seed=WAITING            | Convert | only a part of it
        checkpoint format3       | seed=WAITING            | Convert | an older data format
        checkpoint               | seed=WAITING shards=2   | Convert | it has 1 shards, and the cluster has 2
        checkpoint job           | seed=WAITING lacks=1    | Convert | lacks 1 bytes
        checkpoint               | seed=FORMED             | Convert | has formed already
        checkpoint resume        | seed=FORMED own         | Convert | has formed already
        checkpoint job           | seed=UNKNOWN            | Convert | has formed already
        checkpoint               | seed=COPYING own closed | Refusal | `ashlar restore F --resume`
        checkpoint only=a resume | seed=COPYING own closed | Refusal | `ashlar restore F --resume`
        checkpoint resume        | seed=FORMING            | Wait    | is forming (a coordinator is down)
        checkpoint resume        | seed=RECEIVING          | Wait    | is being seeded
        checkpoint resume        | seed=STAGED             | Wait    | is being seeded
        checkpoint resume        | seed=LOST               | Refusal | a disk was lost
        resume                   | seed=LOST shards=0      | Refusal | a disk was lost
        -                        | seed=FORMING shards=0   | Wait    | is forming (a coordinator is down)
        -                        | seed=STAGED shards=0    | Wait    | no shards
        resume first             | seed=WAITING            | Wait    | no shards
        -                        | seed=WAITING shards=3   | Refusal | --separate-apis
        only=a prefix            | seed=WAITING            | Refusal | has no keyspace a
        only=a resume            | own a=IN_USE            | Refusal | is not empty
        """)
    void obstaclesToASeed(String request, String cluster, String kind, String words) {
        assertThat(plan(request, cluster).toString()).startsWith(kind).contains(words);
    }

    private void assertSteps(String request, String cluster, String expected) {
        Plan.Steps plan = (Plan.Steps) plan(request, cluster);

        assertThat(plan.steps().stream()
                                .map(this::brief)
                                .collect(Collectors.joining(" "))
                                .replace("default", "d")
                        + " conflict".repeat(plan.conflicts().size()))
                .isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0} with {1}")
    @CsvSource(delimiter = '|', textBlock = """
        -             | keys                       | Refusal | `ashlar restore F --only-keyspace default --prefix ''`
        separate      | keys shards=3              | Refusal | ashlar import - --if-absent`
        -             | keys d=@all                | Refusal | `ashlar restore F --resume`
        -             | closed d=@all              | Refusal | `ashlar restore F --resume`
        -             | a=IN_USE                   | Refusal | does not accept
        -             | a=FINISHED                 | Refusal | does not accept
        -             | shards=3                   | Refusal | `ashlar restore F --separate-apis`
        -             | shards=0                   | Wait    | no shards
        job           | format3                    | Wait    | has not migrated
        resume        | keys a=@a                  | Refusal | `ashlar restore F --only-keyspace a --resume`
        resume        | keys b=@a                  | Refusal | `ashlar restore F --only-keyspace a --as b --resume`
        resume        | keys a=@x                  | Refusal | `ashlar restore FILE --only-keyspace a --resume`
        resume        | closed d=@d                | Refusal | `ashlar restore F --only-keyspace default --resume`
        resume        | closed d=@x                | Refusal | another backup
        resume        | keys d=IN_USE              | Refusal | the cluster holds keys
        resume        | keys d=IN_USE a=EMPTY      | Refusal | the cluster holds keys
        resume        | a=IN_USE                   | Refusal | does not accept
        resume        | keys d=IN_USE a=@all       | Refusal | `ashlar restore F --only-keyspace a --resume`
        resume        | keys d=FINISHED            | Refusal | `ashlar restore F --only-keyspace a`
        resume        | keys d=FINISHED a=EMPTY    | Refusal | `ashlar restore F --only-keyspace a`
        resume        | origin                     | Refusal | had finished
        -             | closed d=IN_USE migrating  | Refusal | is being migrated
        resume        | closed d=IN_USE migrating  | Refusal | is being migrated
        only=d        | d=IN_USE leases            | Refusal | does not accept
        only=d resume | closed d=@all              | Refusal | `ashlar restore F --resume`
        only=a resume | d=@all a=@all              | Refusal | `ashlar restore F --resume`
        only=a resume | a=@d                       | Refusal | --only-keyspace default --as a --resume`
        only=a resume | a=FINISHED needs=1         | Refusal | --only-keyspace a --prefix ''`
        only=a resume | a=IN_USE                   | Refusal | --as a-restored`
        only=a        | a=@a                       | Refusal | `ashlar restore F --only-keyspace a --resume`
        only=a as=d   | -                          | Refusal | takes only the keyspace default
        only=b        | b=EMPTY                    | Refusal | the backup has no keyspace b
        only=a prefix | -                          | Refusal | `ashlar keyspace create a`
        only=a prefix | a=IN_USE needs=41          | Refusal | `ashlar keyspace compact a`
        only=a prefix | a=IN_USE needs=41 cleaning | Wait    | quota of 100
        """)
    void refusals(String request, String cluster, String kind, String words) {
        assertThat(plan(request, cluster).toString()).startsWith(kind).contains(words);
    }

    @ParameterizedTest
    @CsvSource({"-, keys", "-, keys d=FINISHED a=FINISHED", "resume, keys d=IN_USE", "resume, keys d=FINISHED"})
    void onlyAnUnfinishedRestoreIsAReasonToResume(String request, String cluster) {
        assertThat(plan(request, cluster).toString()).startsWith("Refusal").doesNotContain("--resume");
    }

    @ParameterizedTest
    @CsvSource({
        "-, small, a disk may fill up",
        "resume first, closed d=@all a=@all small, a disk may fill up",
        "only=a, small, a disk may fill up",
        "only=a prefix, a=IN_USE needs=40 small, a disk may fill up",
        "only=a prefix, a=IN_USE needs=41 login, the room is unverified"
    })
    void doubtfulRoomIsNoted(String request, String cluster, String words) {
        assertThat(((Plan.Steps) plan(request, cluster)).notes())
                .singleElement()
                .asString()
                .contains(words);
    }

    @Test
    void aDiskNeedsRoomForEachOfItsShards() {
        long bytes = backup.rowBytes("default") + backup.rowBytes("a") + backup.keyBytes();

        assertThat(plan("separate", "shards=3 free=" + bytes).toString()).doesNotContain("may fill up");
        assertThat(plan("separate", "shards=3 free=" + (bytes - 1)).toString()).contains("may fill up");
    }

    @Test
    void adviceIsQuotedForAShellAndHasNoPassword() {
        var only = new Request.Selection("a", "a", Optional.of("it's $x"), false, Optional.of("root:secret"));

        assertThat(new CommandLines(List.of("--context", "prod"), "my file").restore(only, false))
                .isEqualTo(
                        "`ashlar --context prod restore 'my file' --only-keyspace a --prefix 'it'\\''s $x' --user root`");
    }

    private Plan plan(String request, String cluster) {
        Map<String, String> asked = facts(request);
        Optional<Request.Selection> only = Optional.ofNullable(asked.get("only"))
                .map(source -> new Request.Selection(
                        source,
                        asked.getOrDefault("as", source),
                        Optional.ofNullable(asked.get("prefix")),
                        false,
                        Optional.empty()));
        return Planner.plan(
                asked.containsKey("checkpoint") ? checkpoint(asked.containsKey("format3") ? 3 : 4) : backup,
                new Request(
                        asked.containsKey("resume"),
                        asked.containsKey("separate"),
                        only,
                        asked.containsKey("job"),
                        new CommandLines(List.of(), "F")),
                target(facts("d=EMPTY a=MISSING b=MISSING shards=1 seed=UNKNOWN lacks=0 " + cluster)),
                asked.containsKey("first"));
    }

    private static Checkpoint checkpoint(int format) {
        return new Checkpoint(
                new BackupHeader("cluster", 1, "0.6.0", 1),
                List.of(new ShardManifest(
                        0, format, "10.4.2", 9, 5, new TreeMap<>(Map.of("default", 5L, "a", 2L)), "")));
    }

    /** Each keyspace uses 60 bytes of a quota of 100. */
    private Target target(Map<String, String> facts) {
        var listed = new Target.Listed(
                OptionalInt.of(1),
                facts.containsKey("migrating") ? "migrating" : "",
                60,
                100,
                0,
                facts.containsKey("cleaning"));
        Map<String, Target.Keyspace> keyspaces = new LinkedHashMap<>();
        for (String name : List.of("default", "a", "b")) {
            String state = facts.get(name);
            String id = state.equals("@all") || facts.containsKey("origin")
                    ? RestoreId.of(backup)
                    : state.startsWith("@") ? RestoreId.of(backup, state.substring(1)) : RestoreId.NONE;
            keyspaces.put(
                    name,
                    new Target.Keyspace(
                            state.startsWith("@") ? State.UNFINISHED : State.valueOf(state),
                            id,
                            facts.containsKey("leases"),
                            "",
                            listed));
        }
        int shards = Integer.parseInt(facts.get("shards"));
        return new Target(
                new Target.Seed(
                        SeedState.valueOf(facts.get("seed")),
                        "the cluster is forming (a coordinator is down)",
                        Optional.of(URI.create("http://127.0.0.1:1")),
                        Long.parseLong(facts.get("lacks")),
                        facts.containsKey("own")),
                "c-1",
                shards,
                List.of(new Target.Disk(
                        facts.containsKey("small") ? 1 : Long.parseLong(facts.getOrDefault("free", "1000")), shards)),
                facts.containsKey("format3"),
                facts.containsKey("closed"),
                Optional.ofNullable(facts.get("keys")),
                keyspaces,
                Optional.empty(),
                Optional.ofNullable(facts.get("needs"))
                        .map(bytes -> new Target.Demand(1, Long.parseLong(bytes), !facts.containsKey("login"))));
    }

    private static Map<String, String> facts(String cell) {
        return Stream.of(cell.replaceAll("\\bd\\b", "default").split(" "))
                .map(word -> word.split("="))
                .collect(Collectors.toMap(fact -> fact[0], fact -> fact[fact.length - 1], (_, later) -> later));
    }

    private String brief(Step step) {
        return switch (step) {
            case Step.SetLimits limits -> "+" + limits.keyspace();
            case Step.Close close -> "[" + close.keyspace() + (close.endsLeases() ? "!" : "");
            case Step.RaiseRevisions _ -> "raise";
            case Step.MarkBegun _ -> "mark";
            case Step.CloseKeys _ -> "[kv";
            case Step.WriteAll _ -> "write";
            case Step.LookUpKeys _ -> "look";
            case Step.WriteKeyspace write -> write.source() + ">" + write.keyspace();
            case Step.WritePrefix _ -> "prefix";
            case Step.Count count -> "#" + count.keyspace();
            case Step.Open open -> open.keyspace() + "]";
            case Step.OpenKeys _ -> "kv]";
            case Step.SendSeed _ -> "seed";
            case Step.AwaitReplicas _ -> "await";
            case Step.FormClosed form ->
                form.seed().keyspaces().stream().map(this::brief).collect(Collectors.joining(",", "form(", ")"));
        };
    }

    private String brief(EmptySeed.Keyspace keyspace) {
        String id = keyspace.restoreId()
                .replace(RestoreId.of(backup), "@all")
                .replace(RestoreId.of(backup, "a"), "@a")
                .replace(RestoreId.of(backup, "default"), "@d");
        return keyspace.name() + "=" + id + (keyspace.quotaBytes() == 0 ? "" : "<" + keyspace.quotaBytes());
    }
}
