package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.List;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.raft.Command;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.KvSubmission;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * S3 between versions: stores of two versions run together for as long as an operator likes, and apply the same log. So
 * what an entry does is part of the data format, like the bytes of a row.
 *
 * <p>When this test fails, what an entry does has changed, or {@link Samples} draws other commands. In the first case,
 * the expected number may be changed only before the version is released. After that, the new rule needs a data format
 * of its own, and applies once the cluster is finalized at that format. A command of the log has to switch the rule, so
 * that every replica applies the same entries by the same rule.
 */
class PinnedApplyTest {
    private static final int ENTRIES = 300;

    private static final KvCallback NOBODY = new KvCallback() {
        @Override
        public void applied(KvResult result) {}

        @Override
        public void failed(Command.Failure failure) {
            throw new AssertionError("failed: " + failure);
        }
    };

    @ParameterizedTest
    @CsvSource({
        "1, 1, 326, 2bf149fff16147c5",
        "1, 2, 286, 85b0842ae5de580a",
        "1, 3, 303, 13d60e363e09698c",
        "2, 1, 330, c754798aadc2e48c",
        "2, 2, 294, 637bb09de0035fd7",
        "2, 3, 304, 4b2ca0f750fe3f9b"
    })
    void theSameLogGivesTheBytesThatItAlwaysGave(int format, long seed, long revision, String checksum)
            throws IOException {
        try (KvFixture kv = new KvFixture(6, 2000, KvFixture.Rules.FORMAT_3)) {
            for (List<KvSubmission> entry : new Samples(seed, format).entries(ENTRIES, NOBODY)) {
                kv.run(entry);
            }
            assertThat(kv.shard.reader().revision() + " "
                            + Long.toHexString(kv.shard.checksum().checksum()))
                    .as("see the comment of this class before you write another number here")
                    .isEqualTo(revision + " " + checksum);
        }
    }

    /** The numbers are those of release 0.1.0. The two APIs are joined after a third of the entries. */
    @ParameterizedTest
    @CsvSource({"1, 379, 8e5ee67cb71f4721", "2, 351, b635c3299aecc156", "3, 336, 3acac18fb5d64000"})
    void bothApisGiveTheBytesOfFormat3(long seed, long revision, String checksum) throws IOException {
        try (KvFixture kv = new KvFixture(6, 2000, KvFixture.Rules.FORMAT_3)) {
            EtcdSamples etcd = new EtcdSamples(seed);
            for (List<KvSubmission> entry : new Samples(seed, 3).entries(ENTRIES, NOBODY)) {
                kv.run(entry);
                kv.refusal(etcd.command(kv.etcdRevision()));
                kv.refusal(etcd.command(kv.etcdRevision()));
                if (kv.index == ENTRIES) {
                    kv.join();
                }
            }

            assertThat(kv.etcdRevision() + " "
                            + Long.toHexString(kv.shard.checksum().checksum()))
                    .as("see the comment of this class before you write another number here")
                    .isEqualTo(revision + " " + checksum);
        }
    }
}
