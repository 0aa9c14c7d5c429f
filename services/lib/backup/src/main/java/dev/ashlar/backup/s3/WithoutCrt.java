package dev.ashlar.backup.s3;

import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import software.amazon.awssdk.checksums.SdkChecksum;
import software.amazon.awssdk.checksums.spi.ChecksumAlgorithm;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4aHttpSigner;

/**
 * Substitutions for native images, which cut the SDK's calls of the optional AWS Common Runtime. Quarkus links all
 * reachable code while it builds an image, and fails on classes that are missing. On a JVM these calls fail alike.
 */
final class WithoutCrt {
    private static final String MISSING = " needs the AWS Common Runtime, which Ashlar does not include";

    private WithoutCrt() {}

    @TargetClass(className = "software.amazon.awssdk.checksums.internal.ChecksumProvider")
    static final class Checksums {
        private Checksums() {}

        /** The SDK then uses an implementation in Java. */
        @Substitute
        static SdkChecksum createCrtCrc32C() {
            return null;
        }

        @Substitute
        static SdkChecksum crc64NvmeCrtImplementation() {
            throw new UnsupportedOperationException("CRC64NVME" + MISSING);
        }

        @Substitute
        static SdkChecksum crtXxHash(ChecksumAlgorithm algorithm) {
            throw new UnsupportedOperationException(algorithm.algorithmId() + MISSING);
        }
    }

    @TargetClass(className = "software.amazon.awssdk.http.auth.aws.internal.scheme.DefaultAwsV4aAuthScheme")
    static final class MultiRegionSigning {
        @Substitute
        AwsV4aHttpSigner signer() {
            throw new UnsupportedOperationException("SigV4a" + MISSING);
        }
    }
}
