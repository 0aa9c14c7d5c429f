package dev.ashlar.etcd.http;

import java.util.Optional;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class OriginTest {
    private static String url(String authority) {
        return Origin.of("127.0.0.1", Optional.empty(), authority).url();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            team-a.ashlar:2379                                 | team-a.ashlar:2379
            10.0.0.1:2379,10.0.0.2:2379                        | 10.0.0.1:2379
            http://127.0.0.1:2379                              | 127.0.0.1:2379
            https://team-a.ashlar:2379/                        | team-a.ashlar:2379
            '#initially=[127.0.0.1:2379]'                      | 127.0.0.1:2379
            '#initially=[http://team-a:2379;http://team-a:80]' | team-a:2379
            '#initially=[[::1]:2379]'                          | [::1]:2379
            ''                                                 | ''
            """)
    void theFirstEndpointOfEveryClientsAuthorityCounts(String authority, String endpoint) {
        assertThat(url(authority)).isEqualTo("http://" + endpoint);
        assertThat(Origin.endpointOf(url(authority))).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"team:99999", "#initially=[]", "#initially=[team", "a b", "unix:///run/etcd", "/"})
    void anInvalidAuthorityHasNoHostAndIsKeptForTheRefusal(String authority) {
        assertThat(Origin.endpointOf(url(authority))).isEmpty();
        assertThat(Origin.authorityOf(url(authority))).isEqualTo(authority);
    }
}
