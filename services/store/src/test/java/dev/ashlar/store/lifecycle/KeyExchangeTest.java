package dev.ashlar.store.lifecycle;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.XECPrivateKey;
import java.security.interfaces.XECPublicKey;
import java.util.HexFormat;
import javax.crypto.KeyAgreement;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class KeyExchangeTest {
    @ParameterizedTest
    @ValueSource(strings = {"X25519", "X448"})
    void computesTheSameKeysAndSecretsAsTheJdk(String curve) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(curve);
        for (int i = 0; i < 50; i++) {
            KeyPair own = generator.generateKeyPair();
            XECPublicKey peer = (XECPublicKey) generator.generateKeyPair().getPublic();
            KeyAgreement jdk = KeyAgreement.getInstance(curve);
            jdk.init(own.getPrivate());
            jdk.doPhase(peer, true);

            assertThat(KeyExchange.publicKey(scalar(own))).isEqualTo(((XECPublicKey) own.getPublic()).getU());
            assertThat(KeyExchange.sharedSecret(scalar(own), peer.getU())).isEqualTo(jdk.generateSecret());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"X25519", "X448"})
    void pointsOfSmallOrderGiveTheZeroSecretThatTheJdkRefuses(String curve) throws GeneralSecurityException {
        byte[] key = scalar(KeyPairGenerator.getInstance(curve).generateKeyPair());

        assertThat(KeyExchange.sharedSecret(key, BigInteger.ZERO)).isEqualTo(new byte[key.length]);
        assertThat(KeyExchange.sharedSecret(key, BigInteger.ONE)).isEqualTo(new byte[key.length]);
    }

    @Test
    void matchesRfc7748AlsoForAPointThatIsNotReduced() {
        byte[] key = HexFormat.of().parseHex("77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a");
        byte[] expected = HexFormat.of().parseHex("8520f0098930a754748b7ddcb43ef75a0dbf3a0d26381af4eba4a98eaa9b4e6a");
        BigInteger base = BigInteger.valueOf(9);
        BigInteger prime = BigInteger.TWO.pow(255).subtract(BigInteger.valueOf(19));

        assertThat(KeyExchange.sharedSecret(key, base)).isEqualTo(expected);
        assertThat(KeyExchange.sharedSecret(key, base.add(prime))).isEqualTo(expected);
        assertThat(KeyExchange.sharedSecret(key, base.setBit(255))).isEqualTo(expected);
    }

    private static byte[] scalar(KeyPair pair) {
        return ((XECPrivateKey) pair.getPrivate()).getScalar().orElseThrow();
    }
}
