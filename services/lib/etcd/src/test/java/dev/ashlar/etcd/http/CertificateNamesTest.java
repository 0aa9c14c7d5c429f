package dev.ashlar.etcd.http;

import javax.security.auth.x500.X500Principal;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class CertificateNamesTest {
    @Test
    void theCommonNameCountsWhereverItStands() {
        assertThat(commonName("CN=shop")).isEqualTo("shop");
        assertThat(commonName("O=system:masters, CN=kube-apiserver, C=DE")).isEqualTo("kube-apiserver");
    }

    @Test
    void otherPartsOfASubjectGiveNoName() {
        assertThat(commonName("O=team")).isEmpty();
        assertThat(commonName("O=\"team,CN=admin\"")).isEmpty();
        assertThat(commonName("CN=shop, CN=admin")).isEmpty();
    }

    private static String commonName(String subject) {
        return CertificateNames.commonName(new X500Principal(subject));
    }
}
