package dev.ashlar.access.login;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Verifies tokens against their issuers. Thread-safe. No method blocks or computes a signature on the caller's thread. */
public interface Verifier extends AutoCloseable {
    /** Verifies a token. The future completes within seconds, also when an issuer does not respond. */
    CompletableFuture<Verdict> verify(String token);

    /** Problems with the issuers, in the form of the cluster's warnings. */
    List<String> warnings();

    @Override
    void close();
}
