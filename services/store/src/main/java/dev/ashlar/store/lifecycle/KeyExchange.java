package dev.ashlar.store.lifecycle;

import java.math.BigInteger;

import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import org.bouncycastle.math.ec.rfc7748.X25519;
import org.bouncycastle.math.ec.rfc7748.X448;
import org.bouncycastle.util.Arrays;
import org.bouncycastle.util.BigIntegers;

/**
 * The two scalar multiplications of a TLS key exchange (RFC 7748), by Bouncy Castle's constant-time arithmetic. The
 * native executable uses them in place of the JDK's, whose generic field arithmetic is slow without a JIT compiler.
 *
 * <p>The JDK still draws a new private key for each handshake, decodes the peer's key, and refuses points of small
 * order. The length of the private key tells the curve.
 */
final class KeyExchange {
    private KeyExchange() {}

    static BigInteger publicKey(byte[] privateKey) {
        byte[] point = new byte[privateKey.length];
        switch (privateKey.length) {
            case X25519.SCALAR_SIZE -> X25519.scalarMultBase(privateKey, 0, point, 0);
            case X448.SCALAR_SIZE -> X448.scalarMultBase(privateKey, 0, point, 0);
            default -> throw unknownCurve(privateKey);
        }
        return new BigInteger(1, Arrays.reverse(point));
    }

    static byte[] sharedSecret(byte[] privateKey, BigInteger peerKey) {
        byte[] point = Arrays.reverse(BigIntegers.asUnsignedByteArray(privateKey.length, peerKey));
        byte[] secret = new byte[privateKey.length];
        switch (privateKey.length) {
            case X25519.SCALAR_SIZE -> X25519.scalarMult(privateKey, 0, point, 0, secret, 0);
            case X448.SCALAR_SIZE -> X448.scalarMult(privateKey, 0, point, 0, secret, 0);
            default -> throw unknownCurve(privateKey);
        }
        return secret;
    }

    private static IllegalArgumentException unknownCurve(byte[] privateKey) {
        return new IllegalArgumentException("a key of " + privateKey.length + " bytes is neither X25519 nor X448");
    }

    /** The substitution. The native build fails if the JDK no longer has these methods. */
    @TargetClass(className = "sun.security.ec.XECOperations")
    static final class JdkOperations {
        @Substitute
        BigInteger computePublic(byte[] privateKey) {
            return publicKey(privateKey);
        }

        @Substitute
        byte[] encodedPointMultiply(byte[] privateKey, BigInteger peerKey) {
            return sharedSecret(privateKey, peerKey);
        }
    }
}
