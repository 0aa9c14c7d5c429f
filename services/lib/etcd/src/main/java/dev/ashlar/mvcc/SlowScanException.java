package dev.ashlar.mvcc;

import java.io.IOException;
import java.io.Serial;

/** Thrown when a scan on an event loop has met too many tombstones. The visitor may have seen only some of the rows. */
public final class SlowScanException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    public SlowScanException() {
        super("the range has too many tombstones for a scan on an event loop");
    }
}
