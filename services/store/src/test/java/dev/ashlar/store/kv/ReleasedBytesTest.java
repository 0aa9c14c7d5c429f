package dev.ashlar.store.kv;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.etcd.proto.KeyExpiry;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.raft.Command;
import dev.ashlar.store.backup.ShardExport;
import dev.ashlar.store.forward.command.CommandWire;
import dev.ashlar.store.forward.command.GroupResult;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvEnvelope;
import dev.ashlar.store.kv.command.KvFrames;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.history.HistoryRows;
import dev.ashlar.store.kv.scan.ScanRequest;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Golden test of the bytes that a shard of data format 4 stores, and sends to other stores. The digests are those of release
 * 0.5.0 for the same seeded commands. If one differs, that release may no longer serve a cluster together with this version:
 * keep the old form, and negotiate the new one. The digests of data format 5 are those of release 0.8.0.
 */
class ReleasedBytesTest {
    private static final int ENTRIES = 200;
    private static final int BYTES_MAX = 1 << 20;

    @ParameterizedTest
    @CsvSource(textBlock = """
            SHARED_TABLE, commands=9ff7eb714651 results=b951344bc370 rows=8930e4431f64ac16 page=24c073082498 \
            history-with-later-keys=241a3131037d section=e0d15d346164 compact-section=6d6d59ef245a
            OWN_TABLE, commands=9ff7eb714651 results=5c51622210a4 rows=613cb217ccab1877 page=59c933df5523 \
            history-with-later-keys=b98dd9159076 section=604c89b0cde7 compact-section=604c89b0cde7
            """)
    void theSameCommandsGiveTheBytesOfTheRelease(KvFixture.Rules rules, String digests) throws IOException {
        List<GroupResult> results = new ArrayList<>();
        List<byte[]> commands = new ArrayList<>();
        try (KvFixture kv = new KvFixture(rules)) {
            EtcdSamples etcd = new EtcdSamples(1);
            for (List<KvSubmission> entry : new Samples(1, 4).entries(ENTRIES, addingTo(results))) {
                entry.forEach(submission -> commands.add(submission.bytes()));
                kv.run(entry);
                kv.refusal(etcd.command(kv.etcdRevision()));
            }
            ShardReader reader = kv.shard.reader();
            HistoryRows history = reader.history(reader.historyFirst(), BYTES_MAX);
            var page = reader.scan(new ScanRequest("", "", "", 100, false, false, Optional.empty()), BYTES_MAX);
            assertThat(history.rows()).isNotEmpty();
            assertThat(page.items()).isNotEmpty();

            assertThat(List.of(
                            "commands=" + digest(KvFrames.join(commands)),
                            "results=" + digest(CommandWire.told(results)),
                            "rows=" + Long.toHexString(kv.shard.checksum().checksum()),
                            "page=" + digest(KvFrames.page(page)),
                            "history-with-later-keys=" + digest(history.encode()),
                            "section=" + digest(section(reader, false)),
                            "compact-section=" + digest(section(reader, true))))
                    .containsExactly(digests.split(" "));
        }
    }

    /** The key table and the keyspace {@code team} get commands of both APIs, and the expiries that are due. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            SHARED_TABLE, commands=fa6d9fd24265 results=f77c260c3ec6 rows=f1575370783d9bb2 section=c83316ac383b
            OWN_TABLE, commands=1367c38a9a0d results=ce8ee8f0f05f rows=ed9e1d6da5ca0f49 section=910e1f7dec76
            """)
    void theSameCommandsGiveTheBytesOfFormat5(KvFixture.Rules rules, String digests) throws IOException {
        List<GroupResult> results = new ArrayList<>();
        List<byte[]> commands = new ArrayList<>();
        KeyspaceRef team = new KeyspaceRef(1, false);
        int expiries = 0;
        try (KvFixture kv = new KvFixture(rules)) {
            Samples samples = new Samples(1, 5).withoutWholeRanges();
            EtcdSamples etcd = new EtcdSamples(1);
            KeyspaceCreation.Builder creation =
                    KeyspaceCreation.newBuilder().setName("team").setRetention("1h");
            kv.etcd(KeyspaceCommand.newBuilder().setCreation(creation).setFormat(5));
            for (int i = 0; i < 2 * ENTRIES; i++) {
                kv.nowMs += 100;
                Optional<String> key = Optional.of("id" + i % 150).filter(id -> id.endsWith("0"));
                KvEnvelope envelope = KvEnvelope.of(samples.commandOfKeys(), 5, kv.nowMs, key, samples.fence());
                KvSubmission submission =
                        new KvSubmission(envelope.in(i % 3 == 0 ? KeyspaceRef.KEY_TABLE : team), addingTo(results));
                kv.run(submission);
                commands.add(submission.bytes());

                KeyspaceCommand.Builder ofEtcd = etcd.command(kv.etcdRevision());
                List<KeyspaceCommand.Builder> more =
                        new ArrayList<>(ofEtcd.hasCreation() || ofEtcd.hasDeletion() ? List.of() : List.of(ofEtcd));
                for (KeyExpiry due : kv.shard.reader().readKeyspace(1, keys -> keys.expiringKeys(0, kv.nowMs, 9))) {
                    more.add(KeyspaceCommand.newBuilder().setKeyspace(1).setKeyExpiry(due));
                    expiries++;
                }
                for (KeyspaceCommand.Builder command : more) {
                    commands.add(KeyspaceSubmission.encode(KeyspaceSubmission.stamped(command, kv.nowMs, 5)));
                    kv.refusal(command);
                }
            }
            KvEnvelope last =
                    KvEnvelope.of(KvFixture.put("session", "v", Precondition.NONE, 60_000), kv.nowMs, Optional.empty());
            kv.run(new KvSubmission(last.in(team), addingTo(results)));

            assertThat(expiries).isPositive();
            assertThat(List.of(
                            "commands=" + digest(KvFrames.join(commands)),
                            "results=" + digest(CommandWire.told(results)),
                            "rows=" + Long.toHexString(kv.shard.checksum().checksum()),
                            "section=" + digest(section(kv.shard.reader(), true))))
                    .containsExactly(digests.split(" "));
        }
    }

    @Test
    void failuresTravelAsTheirOrdinals() {
        assertThat(Stream.of(Command.Failure.values()).map(Enum::name))
                .startsWith("NOT_LEADER", "OVERLOADED", "DISK_FULL", "UNKNOWN");
    }

    private static byte[] section(ShardReader reader, boolean isCompact) throws IOException {
        ByteArrayOutputStream section = new ByteArrayOutputStream();
        try (KvView view = reader.view()) {
            ShardExport.write(view, 0, new ShardExport.Form(isCompact, true, ExcludedKeyspaces.NONE), section);
        }
        return section.toByteArray();
    }

    private static String digest(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes), 0, 6);
        } catch (NoSuchAlgorithmException missing) {
            throw new AssertionError(missing);
        }
    }

    private static KvCallback addingTo(List<GroupResult> results) {
        return new KvCallback() {
            @Override
            public void applied(KvResult result) {
                results.add(new GroupResult.Result(result));
            }

            @Override
            public void failed(Command.Failure failure) {
                throw new AssertionError(failure);
            }
        };
    }
}
