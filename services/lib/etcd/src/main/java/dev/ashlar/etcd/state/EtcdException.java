package dev.ashlar.etcd.state;

import java.io.Serial;

/** Refusal of a request. Nothing was changed. It has no stack trace, since it is an ordinary answer. */
public final class EtcdException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final EtcdError error;

    EtcdException(EtcdError error) {
        super(error.text(), null, false, false);
        this.error = error;
    }

    public EtcdError error() {
        return error;
    }
}
