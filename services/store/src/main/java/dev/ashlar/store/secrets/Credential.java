package dev.ashlar.store.secrets;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import javax.security.auth.x500.X500Principal;

/**
 * An X.509 certificate with its P-256 key, of the same form as those of {@code make-certificates}.
 *
 * <p>The JDK has no API that issues certificates, and Bouncy Castle must stay off the class path of a store on a JVM.
 * So this class writes the fields of RFC 5280, section 4.1, and the JDK parses the result.
 */
record Credential(X509Certificate certificate, PrivateKey key) {
    private static final int AUTHORITY_DAYS = 3650;
    private static final int CERTIFICATE_DAYS = 365;

    /** A node whose clock is behind must accept a new certificate too. */
    private static final int CLOCK_SKEW_MINUTES = 10;

    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int OCTET_STRING = 0x04;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    private static final int KEY_IDENTIFIER = 0x80;
    private static final int DNS_NAME = 0x82;
    private static final int EXTENSIONS = 0xa3;

    // Constant fields, in DER.
    private static final String VERSION_3 = "a003020102";
    private static final String ECDSA_WITH_SHA256 = "300a06082a8648ce3d040302";
    private static final String CRITICAL_IS_CA = "300f0603551d130101ff040530030101ff";
    private static final String CRITICAL_IS_NO_CA = "300c0603551d130101ff04023000";
    private static final String CRITICAL_SIGNS_CERTIFICATES = "300e0603551d0f0101ff040403020106";
    private static final String CRITICAL_DIGITAL_SIGNATURE = "300e0603551d0f0101ff040403020780";
    private static final String SERVER_AND_CLIENT = "301d0603551d250416301406082b0601050507030106082b06010505070302";
    private static final String LOOPBACK_ADDRESS = "87047f000001";
    private static final String SUBJECT_KEY_OID = "0603551d0e";
    private static final String ALTERNATIVE_NAMES_OID = "0603551d11";
    private static final String AUTHORITY_KEY_OID = "0603551d23";

    /** Makes a CA that signs itself. */
    static Credential newAuthority() throws GeneralSecurityException {
        KeyPair keys = newKeys();
        X500Principal name = new X500Principal("CN=Ashlar authority");
        byte[] hash =
                MessageDigest.getInstance("SHA-256").digest(keys.getPublic().getEncoded());
        byte[] extensions = der(
                SEQUENCE,
                hex(CRITICAL_IS_CA + CRITICAL_SIGNS_CERTIFICATES),
                extension(SUBJECT_KEY_OID, der(OCTET_STRING, Arrays.copyOf(hash, 20))));
        return sign(name, keys, name, keys.getPrivate(), AUTHORITY_DAYS, extensions);
    }

    /** Issues a certificate of this CA for servers and clients, with these DNS names and the address 127.0.0.1. */
    Credential issue(List<String> dnsNames) throws GeneralSecurityException {
        byte[] subjectKey = certificate.getExtensionValue("2.5.29.14");
        if (subjectKey == null) {
            throw new GeneralSecurityException("the CA has no subject key identifier");
        }
        ByteArrayOutputStream names = new ByteArrayOutputStream();
        dnsNames.forEach(name -> names.writeBytes(der(DNS_NAME, name.getBytes(StandardCharsets.US_ASCII))));
        // The JDK returns the identifier within two octet strings, each with a header of two bytes.
        byte[] identifier = Arrays.copyOfRange(subjectKey, 4, subjectKey.length);
        byte[] extensions = der(
                SEQUENCE,
                hex(CRITICAL_IS_NO_CA + CRITICAL_DIGITAL_SIGNATURE + SERVER_AND_CLIENT),
                extension(ALTERNATIVE_NAMES_OID, der(SEQUENCE, names.toByteArray(), hex(LOOPBACK_ADDRESS))),
                extension(AUTHORITY_KEY_OID, der(SEQUENCE, der(KEY_IDENTIFIER, identifier))));
        X500Principal issuer = certificate.getSubjectX500Principal();
        return sign(new X500Principal("CN=ashlar"), newKeys(), issuer, key, CERTIFICATE_DAYS, extensions);
    }

    /** Reads what {@link #certificatePem} and {@link #keyPem} have written. */
    static Credential read(String certificatePem, String keyPem) throws GeneralSecurityException {
        byte[] key = Base64.getMimeDecoder().decode(keyPem.replaceAll("-----[A-Z ]+-----", ""));
        return new Credential(
                parse(certificatePem.getBytes(StandardCharsets.US_ASCII)),
                KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(key)));
    }

    String certificatePem() throws GeneralSecurityException {
        return pem("CERTIFICATE", certificate.getEncoded());
    }

    String keyPem() {
        return pem("PRIVATE KEY", key.getEncoded());
    }

    private static Credential sign(
            X500Principal subject, KeyPair keys, X500Principal issuer, PrivateKey signer, int days, byte[] extensions)
            throws GeneralSecurityException {
        ZonedDateTime now = ZonedDateTime.now(ZoneOffset.UTC);
        byte[] signed = der(
                SEQUENCE,
                hex(VERSION_3),
                der(INTEGER, new BigInteger(128, new SecureRandom()).toByteArray()),
                hex(ECDSA_WITH_SHA256),
                issuer.getEncoded(),
                der(SEQUENCE, time(now.minusMinutes(CLOCK_SKEW_MINUTES)), time(now.plusDays(days))),
                subject.getEncoded(),
                keys.getPublic().getEncoded(),
                der(EXTENSIONS, extensions));
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(signer);
        signature.update(signed);
        byte[] encoded = der(SEQUENCE, signed, hex(ECDSA_WITH_SHA256), der(BIT_STRING, new byte[1], signature.sign()));
        return new Credential(parse(encoded), keys.getPrivate());
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private static X509Certificate parse(byte[] encoded) throws GeneralSecurityException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
    }

    private static byte[] extension(String oid, byte[] value) {
        return der(SEQUENCE, hex(oid), der(OCTET_STRING, value));
    }

    /** RFC 5280 demands two digits for the years before 2050. */
    private static byte[] time(ZonedDateTime time) {
        boolean isShort = time.getYear() < 2050;
        String text = DateTimeFormatter.ofPattern(isShort ? "uuMMddHHmmss'Z'" : "uuuuMMddHHmmss'Z'", Locale.ROOT)
                .format(time);
        return der(isShort ? UTC_TIME : GENERALIZED_TIME, text.getBytes(StandardCharsets.US_ASCII));
    }

    /** A tag, a length and the contents, which have less than 64 KiB. */
    private static byte[] der(int tag, byte[]... contents) {
        int length = Arrays.stream(contents).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xff) {
            out.write(0x82);
            out.write(length >> 8);
        } else if (length > 0x7f) {
            out.write(0x81);
        }
        out.write(length);
        Arrays.stream(contents).forEach(out::writeBytes);
        return out.toByteArray();
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }

    private static String pem(String label, byte[] encoded) {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(encoded);
        return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
    }
}
