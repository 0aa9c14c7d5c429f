package dev.ashlar.etcd.server;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

import dev.ashlar.mvcc.EtcdError;

/** Parser of the header {@code grpc-timeout}: up to eight digits and a unit, such as {@code 500m}. */
final class GrpcTimeout {
    private static final int DIGITS_MAX = 8;

    private GrpcTimeout() {}

    /** The time in milliseconds, rounded up; empty without a header. Throws when the header is not valid. */
    static OptionalLong millis(String header) {
        if (header.isEmpty()) {
            return OptionalLong.empty();
        }
        int digits = header.length() - 1;
        if (digits == 0 || digits > DIGITS_MAX) {
            throw EtcdError.BAD_TIMEOUT.exception();
        }
        long amount = 0;
        for (int i = 0; i < digits; i++) {
            char digit = header.charAt(i);
            if (digit < '0' || digit > '9') {
                throw EtcdError.BAD_TIMEOUT.exception();
            }
            amount = 10 * amount + (digit - '0');
        }
        TimeUnit unit =
                switch (header.charAt(digits)) {
                    case 'H' -> TimeUnit.HOURS;
                    case 'M' -> TimeUnit.MINUTES;
                    case 'S' -> TimeUnit.SECONDS;
                    case 'm' -> TimeUnit.MILLISECONDS;
                    case 'u' -> TimeUnit.MICROSECONDS;
                    case 'n' -> TimeUnit.NANOSECONDS;
                    default -> throw EtcdError.BAD_TIMEOUT.exception();
                };
        return OptionalLong.of(Math.max(1, Math.ceilDiv(unit.toNanos(amount), 1_000_000)));
    }
}
