package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;

import com.google.protobuf.TextFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.kv.command.CommandWeight;
import dev.ashlar.store.kv.command.FencingToken;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvCommandCodec;
import dev.ashlar.store.kv.command.KvEnvelope;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.command.VerifyCommand;
import dev.ashlar.store.kv.row.KeyTableStatus;

import static dev.ashlar.store.kv.command.CommandWeight.HEAVY;
import static org.assertj.core.api.Assertions.assertThat;

class CommandWeightTest {
    private static final String PUT = "put { key: 'a' value: 'b' }";
    private static final String TXN = "txn { compare { key: 'a' mod_revision: 3 } success { request_put { key: 'a' } }"
            + " success { request_delete_range { key: 'b' } } failure { request_range { key: 'a' } } }";

    @ParameterizedTest
    @ValueSource(strings = {PUT, "delete_range { key: 'a' }", "lease_grant { TTL: 5 }", "lease_keep_alive { ID: 1 }"})
    void aCommandForOneKeyOrLeaseIsLight(String request) throws IOException {
        assertThat(CommandWeight.of(etcd("stamp_ms: 5 keyspace: 300 " + request)))
                .isEqualTo(new CommandWeight(300, 1));
        assertThat(CommandWeight.of(etcd(request))).isEqualTo(new CommandWeight(0, 1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "delete_range { key: 'a' range_end: 'b' }",
                "txn { compare { key: 'a' range_end: 'b' } }",
                "txn { failure { request_range { key: 'a' range_end: 'b' } } }",
                "txn { success { request_range { key: 'a' revision: 2 } } }",
                "txn { success { request_delete_range { key: 'a' range_end: 'b' } } }",
                "txn { success { request_txn {} } }",
                "put { key: 'a' ignore_value: true }",
                "txn { success { request_put { key: 'a' ignore_value: true } } }",
                "lease_revoke { ID: 1 }",
                "lease_expiry {}",
                "cleaning {}",
                "restoration {}"
            })
    void aCommandWhoseWorkDependsOnStoredDataIsHeavy(String request) throws IOException {
        assertThat(CommandWeight.of(etcd("keyspace: 7 " + request))).isEqualTo(new CommandWeight(7, HEAVY));
    }

    @ParameterizedTest
    @ValueSource(strings = {"creation {}", "deletion {}", "joining {}", "migration {}"})
    void aCommandForTheShardChangesEveryScope(String request) throws IOException {
        assertThat(CommandWeight.of(etcd(request))).isEqualTo(CommandWeight.UNKNOWN);
    }

    @Test
    void theOperationsOfAnEntryAddUp() throws IOException {
        assertThat(CommandWeight.isHeavy(Collections.nCopies(128, etcd(TXN)), _ -> Long.MAX_VALUE))
                .isFalse();
        assertThat(CommandWeight.isHeavy(Collections.nCopies(129, etcd(TXN)), _ -> Long.MAX_VALUE))
                .isTrue();
    }

    @Test
    void commandsOfTheHttpApiHaveTheScopeOfTheirReads() {
        KvCommand delete = new KvCommand.Delete("a", Precondition.NONE);
        KeyspaceRef keyspace = new KeyspaceRef(300, true);

        assertThat(weigh(delete, Optional.of(new FencingToken("lock", 9)), KeyspaceRef.KEY_TABLE))
                .isEqualTo(new CommandWeight(KeyspaceRef.KEY_TABLE.tenant(), 1));
        assertThat(weigh(delete, Optional.of(new FencingToken("lock", 9, 5)), keyspace))
                .isEqualTo(new CommandWeight(keyspace.tenant(), 1));
        assertThat(weigh(delete, Optional.empty(), keyspace)).isEqualTo(new CommandWeight(keyspace.tenant(), 1));
        assertThat(weigh(new KvCommand.DeleteRange("a", "", 0), Optional.empty(), keyspace))
                .isEqualTo(new CommandWeight(keyspace.tenant(), HEAVY));
        assertThat(CommandWeight.of(new VerifyCommand().bytes())).isEqualTo(CommandWeight.UNKNOWN);
    }

    @Test
    void onlyThePutThatPaysForCleaningIsHeavy() throws IOException {
        try (KvFixture kv = new KvFixture()) {
            LogEntry put = new LogEntry(0, List.of(etcd(PUT)), List.of());
            kv.etcd(parse(PUT).toBuilder());
            kv.etcd(parse("compaction { revision: 2 }").toBuilder());

            boolean hasCleaned = false;
            for (int i = 0; i < 1_000 && !hasCleaned; i++) {
                boolean isHeavy = kv.shard.isHeavy(put);
                kv.etcd(parse(PUT).toBuilder());
                hasCleaned = !kv.shard.reader().readKeyspace(0, keyspace -> keyspace.needsCleaning());
                assertThat(isHeavy).as("put %d", i).isEqualTo(hasCleaned);
            }
            assertThat(hasCleaned).isTrue();
        }
    }

    @Test
    void damagedBytesHaveAWeight() throws IOException {
        Random random = new Random(1);
        byte[] intact = etcd("keyspace: 7 " + TXN);
        for (int i = 0; i < 5_000; i++) {
            byte[] damaged = intact.clone();
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();

            assertThat(CommandWeight.of(damaged).operations()).isBetween(1, HEAVY);
        }
    }

    private static CommandWeight weigh(KvCommand command, Optional<FencingToken> fence, KeyspaceRef keyspace) {
        return CommandWeight.of(KvCommandCodec.encode(
                KvEnvelope.of(command, KeyTableStatus.FORMAT, KvFixture.START_MS, Optional.of("once"), fence)
                        .in(keyspace)));
    }

    private static byte[] etcd(String text) throws IOException {
        return new KeyspaceSubmission(parse(text), null).bytes();
    }

    private static KeyspaceCommand parse(String text) throws IOException {
        return TextFormat.parse(text, KeyspaceCommand.class);
    }
}
