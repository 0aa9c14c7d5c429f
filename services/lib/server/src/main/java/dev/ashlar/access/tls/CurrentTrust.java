package dev.ashlar.access.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;

import io.netty.handler.ssl.ResumableX509ExtendedTrustManager;

/**
 * Trust manager whose CAs can be replaced at run time. Each handshake uses the newest CAs.
 *
 * <p>The JDK does not verify certificates when a TLS session is resumed, so Netty calls this class to verify them
 * afterwards. A failure then closes the connection instead of starting a full handshake. A session keeps its original
 * certificate, so once that expires or its CA is removed, a client would keep failing even with a renewed certificate.
 *
 * <p>Sessions with a client certificate are therefore invalidated during the handshake. That is impossible in TLS 1.2,
 * whose sessions last until the next periodic call of {@link #endSessions}.
 *
 * <p>Thread-safe.
 */
final class CurrentTrust extends X509ExtendedTrustManager implements ResumableX509ExtendedTrustManager {
    /**
     * The {@code authType} argument for verifying the certificate of a resumed session. It normally names the key
     * exchange algorithm; the JDK itself passes this placeholder for TLS 1.3.
     */
    private static final String ANY_AUTH_TYPE = "UNKNOWN";

    /**
     * TLS 1.2 sessions with a client certificate. {@link #endSessions} invalidates them periodically, so that a client
     * cannot keep resuming a session with an outdated certificate. The references are weak, so that the session of an
     * unfinished handshake does not leak.
     */
    private final Set<SSLSession> resumable =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private volatile X509ExtendedTrustManager current;

    CurrentTrust(X509ExtendedTrustManager first) {
        current = first;
    }

    void replace(X509ExtendedTrustManager next) {
        current = next;
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return current.getAcceptedIssuers();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        current.checkClientTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        current.checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        current.checkClientTrusted(chain, authType, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        current.checkServerTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        current.checkClientTrusted(chain, authType, engine);
        SSLSession session = engine.getHandshakeSession();
        if (session.getProtocol().equals("TLSv1.3")) {
            session.invalidate();
        } else {
            // The session must not be resumed once its certificate is outdated. But invalidating it during a TLS 1.2
            // handshake breaks the handshake, since the server has promised a session ticket. So bind a dummy value to
            // the session. The JDK cannot put application values into a ticket, so it sends an empty ticket and caches
            // the session on the server, where endSessions() can invalidate it.
            session.putValue(CurrentTrust.class.getName(), true);
            resumable.add(session);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        current.checkServerTrusted(chain, authType, engine);
    }

    @Override
    public void resumeClientTrusted(X509Certificate[] chain, SSLEngine engine) throws CertificateException {
        current.checkClientTrusted(chain, ANY_AUTH_TYPE);
    }

    @Override
    public void resumeServerTrusted(X509Certificate[] chain, SSLEngine engine) throws CertificateException {
        current.checkServerTrusted(chain, ANY_AUTH_TYPE);
    }

    /**
     * Invalidates every cached TLS 1.2 session that has a client certificate, so that a reconnecting client must
     * present its certificate again. Called every five seconds. TLS 1.3 sessions with a client certificate are already
     * invalidated during their handshake. Open connections stay open.
     */
    void endSessions() {
        resumable.removeIf(session -> {
            boolean isCached = session.getSessionContext() != null;
            if (isCached) {
                session.invalidate();
            }
            return isCached;
        });
    }
}
