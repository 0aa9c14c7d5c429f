package dev.ashlar.raft.wire;

import java.util.HexFormat;

import io.microraft.model.message.RaftMessage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Golden test: each kind of Raft message as release 0.5.0 encodes it. A new form must be negotiated. */
class ReleasedFramesTest {
    @ParameterizedTest(name = "{index}")
    @CsvFileSource(resources = "/released-frames.txt", delimiter = '|')
    void aFrameOfTheReleaseKeepsItsBytesAndItsMeaning(String hex, String meaning) {
        Codec codec = new Codec(new Models());
        byte[] frame = HexFormat.of().parseHex(hex);

        RaftMessage message = codec.decode("store-1.00000000000000ff", frame);

        // The commands of an entry are arrays, which print their addresses.
        assertThat(message.toString().replaceAll("@\\p{XDigit}+", "")).isEqualTo(meaning);
        assertThat(codec.encode(Codec.envelope(frame), message)).isEqualTo(frame);
    }
}
