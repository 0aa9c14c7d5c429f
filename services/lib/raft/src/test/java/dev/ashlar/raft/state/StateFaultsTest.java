package dev.ashlar.raft.state;

import java.io.IOException;
import java.nio.file.Path;

import org.junit.jupiter.api.io.TempDir;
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

    @ParameterizedTest
    @CsvSource({
        "Corruption, block checksum mismatch,                                     true",
        "IOError,    While open a file for random read: No such file or directory, true",
        "IOError,    While pread offset 0 len 8192: 9.sst: Input/output error,    true",
        "IOError,    While fdatasync: 9.sst: Input/output error,                  false",
        "IOError,    While appending to file: 9.sst: Input/output error,          false",
        "IOError,    While open a file for appending: 9.sst: Too many open files, false",
        "IOError,    While open a file for appending: 9.sst: Read-only file system, false",
    })
    void anErrorIsEitherDamageOrTransient(Status.Code code, String text, boolean isDamage, @TempDir Path directory) {
        IOException fault = StateFaults.fault(
                "write", directory, new RocksDBException(new Status(code, Status.SubCode.None, text)));

        assertThat(fault instanceof StateDamagedException).isEqualTo(isDamage);
        assertThat(StateIoException.isTransient(fault)).isEqualTo(!isDamage);
    }
}
