package dev.ashlar.raft.transport;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.zip.CRC32C;

import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.raft.SnapshotFiles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Golden test: the handshake and the stream of a snapshot as the last release encodes them. */
class ReleasedStreamsTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final String HELLO_FIELDS =
            "00000000000000070263310773746f72652d300773746f72652d3104616231320000000011e1a30001";

    // One record in each line: type, length, checksum, payload.
    private static final String ORIGIN = "4f 00000008 2cc62a81 0000000000000005\n";
    private static final String TABLE_AS_FILE = "46 0000000d ee687108 0000000000000004312e737374\n";
    private static final String TABLE_AS_IMMUTABLE = "4c 0000000d 8bf26406 0000000000000004312e737374\n";
    private static final String TABLE_AS_KEPT = "4b 0000000d a7ed6ad7 0000000000000004312e737374\n";
    private static final String TABLE_DATA = """
            43 00000004 7431a13d 726f7773
            45 00000004 934d03a2 af9b094d
            """;
    private static final String REST = """
            46 0000000f 60d10503 000000000000000343555252454e54
            43 00000003 2238dbea 6e6f77
            45 00000004 afc6619c 6d120f78
            46 0000000d 90bb579d 0000000000000000454d505459
            45 00000004 a093fbe5 00000000
            44 00000014 154f3e05 0000000000000102000000030000000000000007
            """;

    @TempDir
    Path from;

    @TempDir
    Path into;

    @ParameterizedTest
    @CsvSource({"FRAMES, 00", "SNAPSHOT, 01"})
    void aHelloKeepsItsFields(Handshake.Purpose purpose, String code) throws IOException {
        byte[] written = Handshake.encode(hello(purpose, "me", false));

        assertThat(written).startsWith(bytes("4153484c50454552 0001 0005 002e" + code + HELLO_FIELDS + "0002 6d65"));
        assertThat(Handshake.decodeHello(written)).isEqualTo(hello(purpose, "me", false));
        assertThat(Handshake.decodeHello(withMinor(4, written))).isEqualTo(hello(purpose, "me", true));
    }

    @Test
    void aHelloWithoutTheSenderIsRefusedAsTooOld() {
        byte[] old = bytes("4153484c50454552 0001 0004 002a 00" + HELLO_FIELDS + "9a8b5a07");

        assertThatThrownBy(() -> Handshake.decodeHello(old)).hasMessage(Handshake.TOO_OLD);
    }

    @ParameterizedTest
    @CsvSource({
        "true, '', 4153484c50454552 0001 0004 000a 01000000000000000900 3b07ca57",
        "false, no, 4153484c50454552 0001 0004 000c 000000000000000009026e6f 74d1b340"
    })
    void theResponseToAHelloKeepsItsBytes(boolean accepted, String reason, String released) throws IOException {
        Handshake.Answer response = new Handshake.Answer(accepted, 9, reason);

        assertThat(withMinor(4, Handshake.encode(response))).isEqualTo(bytes(released));
        assertThat(Handshake.decodeAnswer(bytes(released))).isEqualTo(response);
    }

    @Test
    void theRequestForASnapshotAndItsRefusalKeepTheirBytes() throws IOException {
        byte[] released = bytes("48 0000000e 30109b50 0000000000000005312e7373740a");
        Buffer held = Buffer.buffer();
        Set<String> names = new HashSet<>();
        SnapshotWire.Reader reader = new SnapshotWire.Reader(new ByteArrayInputStream(released));

        new HeldFiles(5, Set.of("1.sst")).appendTo(held);

        assertThat(held.getBytes()).isEqualTo(released);
        assertThat(reader.next()).isEqualTo(SnapshotWire.HELD);
        assertThat(HeldFiles.read(reader, names)).isEqualTo(5);
        assertThat(names).containsExactly("1.sst");
        assertThat(SnapshotWire.request(3).getBytes()).isEqualTo(bytes("51 00000004 180759fd 00000003"));
        assertThat(SnapshotWire.failed("busy").getBytes()).isEqualTo(bytes("58 00000004 6b7625c7 62757379"));
    }

    @Test
    void aSnapshotForABackupKeepsItsBytes() throws IOException {
        assertStream(Optional.empty(), new SnapshotDirectory(into), TABLE_AS_FILE + TABLE_DATA + REST);
    }

    @Test
    void aSnapshotAndItsRepetitionWithAKeptFileKeepTheirBytes() throws IOException {
        SnapshotDirectory directory = new SnapshotDirectory(into);

        assertStream(Optional.of(directory.held()), directory, ORIGIN + TABLE_AS_IMMUTABLE + TABLE_DATA + REST);
        assertStream(Optional.of(directory.held()), directory, ORIGIN + TABLE_AS_KEPT + REST);
    }

    /** Checks that the sender writes the released bytes, and that the receiver makes the same files of them. */
    private void assertStream(Optional<HeldFiles> held, SnapshotDirectory directory, String released)
            throws IOException {
        Files.writeString(from.resolve("1.sst"), "rows");
        Files.writeString(from.resolve("CURRENT"), "now");
        Files.writeString(from.resolve("EMPTY"), "");
        Buffer written = Buffer.buffer();

        new SnapshotSender(written::appendBuffer, new LongAdder()).send(new Snapshot(from), held);
        long index = new SnapshotReceiver(
                        new ByteArrayInputStream(bytes(released)), directory, new LongAdder(), SpaceLimit.of(into, 0))
                .receive();

        assertThat(written.getBytes()).isEqualTo(bytes(released));
        assertThat(index).isEqualTo(258);
        assertThat(into.resolve("1.sst")).hasContent("rows");
        assertThat(into.resolve("CURRENT")).hasContent("now");
        assertThat(into.resolve("EMPTY")).isEmptyFile();
    }

    private static Handshake.Hello hello(Handshake.Purpose purpose, String sender, boolean holdsLease) {
        return new Handshake.Hello(
                purpose, "c1", "store-0", 7, "store-1", "ab12", new PeerPromise(300_000_000, true, holdsLease), sender);
    }

    private static byte[] withMinor(int minor, byte[] message) {
        ByteBuffer changed = ByteBuffer.wrap(message.clone()).putShort(Handshake.MAGIC.length + 2, (short) minor);
        CRC32C crc = new CRC32C();
        crc.update(changed.array(), 0, message.length - 4);
        return changed.putInt(message.length - 4, (int) crc.getValue()).array();
    }

    private static byte[] bytes(String hex) {
        return HEX.parseHex(hex.replaceAll("\\s", ""));
    }

    private record Snapshot(Path directory) implements SnapshotFiles {
        @Override
        public long index() {
            return 258;
        }

        @Override
        public long origin() {
            return 5;
        }

        @Override
        public boolean isImmutable(String name) {
            return name.endsWith(".sst");
        }

        @Override
        public List<String> names() {
            return List.of("1.sst", "CURRENT", "EMPTY");
        }

        @Override
        public void close() {}
    }
}
