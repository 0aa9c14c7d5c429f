package dev.ashlar.raft.state;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

import static org.assertj.core.api.Assertions.assertThat;

class StateFaultsTest {
    @ParameterizedTest
    @CsvSource({
        "IOError,    None,    No space left on device,                   1000000, true",
        "IOError,    NoSpace, Kein Speicherplatz,                        1000000, true",
        "IOError,    None,    Auf dem Gerät ist kein Speicherplatz mehr, 0,       true",
        "IOError,    None,    Keine Berechtigung,                        1000000, false",
        "IOError,    None,    Input/output error,                        0,       false",
        "Corruption, None,    block checksum mismatch,                   0,       false",
    })
    void aFullDiskIsKnownInAnyLanguage(
            Status.Code code, Status.SubCode subCode, String text, long usableBytes, boolean full) {
        RocksDBException failure = new RocksDBException(new Status(code, subCode, text));
        assertThat(StateFaults.isFull(failure, usableBytes)).isEqualTo(full);
    }
}
