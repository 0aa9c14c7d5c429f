package dev.ashlar.access.login;

import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.access.login.AccessList.Kind;
import dev.ashlar.access.token.Token;
import dev.ashlar.common.Limits;

import static org.assertj.core.api.Assertions.assertThat;

class AccessListTest {
    private static AccessList parse(String text) {
        return AccessList.parse(text, Map.of());
    }

    @Test
    void aPersonHasTheRolesOfTheNameAndOfAllGroups() {
        AccessList list = parse("""
                user:ana@example.com  write:app/   # her own keys
                user:ana@example.com  read@team-b:public/
                group:"Team A"        write@team-a read@team-c
                group:admins          admin
                """);

        Token ana = list.tokenOf("user:ana@example.com", List.of("group:Team A", "group:unknown"));

        assertThat(list.problems()).isEmpty();
        assertThat(ana.name()).isEqualTo("user:ana@example.com");
        assertThat(ana.isAdmin()).isFalse();
        assertThat(ana.in("default").mayWrite("app/x")).isTrue();
        assertThat(ana.in("default").mayRead("other")).isFalse();
        assertThat(ana.in("team-a").mayWrite("any")).isTrue();
        assertThat(ana.in("team-b").mayRead("public/x")).isTrue();
        assertThat(ana.in("team-b").mayRead("private")).isFalse();
        assertThat(ana.in("team-c").mayWrite("any")).isFalse();
    }

    @Test
    void namesOfDifferentKindsAreDifferentSubjects() {
        AccessList list = parse("group:admins admin\nserviceaccount:shop/api admin");

        for (String name : List.of("user:admins", "user:group:admins", "serviceaccount-secret:shop/api")) {
            assertThat(list.tokenOf(name, List.of()).hasGrants()).as(name).isFalse();
        }
    }

    @Test
    void anAdminOfAKeyspaceIsNoAdminOfTheCluster() {
        Token token = parse("certificate:cluster-a admin@cluster-a").tokenOf("certificate:cluster-a", List.of());

        assertThat(token.isAdmin()).isFalse();
        assertThat(token.in("cluster-a").isAdmin()).isTrue();
        assertThat(token.onlyKeyspace()).contains("cluster-a");
    }

    @Test
    void aFileAsWindowsSavesItIsRead() {
        AccessList list = parse("\uFEFFuser:a\tread\r\n\r\n  # comment\r\nuser:b write  \r\n");

        assertThat(list.problems()).isEmpty();
        assertThat(list.tokens()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "user:a",
                "user:a # admin",
                "user: a admin",
                "user:a admin @team-a",
                "user:a write@team-a: app/",
                "user:a write@",
                "user:a write@Team-A",
                "user:a read,write",
                "user:a admin:app/",
                "user:a peer",
                "user:a ADMIN",
                "user:a\u00A0admin",
                "user:a write:\"my app/\"",
                "user:\"a admin",
                "person:a admin",
                "serviceaccount:shop admin",
                "serviceaccount:shop:api admin",
                "serviceaccount:shop/* admin",
                "<<<<<<< HEAD"
            })
    void anInvalidLineGrantsNothingAndSparesTheOthers(String line) {
        AccessList list = parse("user:before read\n" + line + "\nuser:after read\n");

        assertThat(list.tokens()).extracting(Token::name).containsExactlyInAnyOrder("user:before", "user:after");
        assertThat(list.problems()).singleElement().asString().startsWith("line 2 ");
    }

    @Test
    void aProblemDoesNotQuoteItsLine() {
        assertThat(parse("user:a s3cr3t\ns3cr3t:a admin\ns3cr3t").problems())
                .hasSize(3)
                .noneMatch(problem -> problem.contains("s3cr3t"));
    }

    @Test
    void aLineWithWhichNobodyCanLogInIsAProblem() {
        AccessList list = AccessList.parse("group:a admin", Map.of(Kind.GROUP, "no provider"));

        assertThat(list.tokens()).isEmpty();
        assertThat(list.problems()).singleElement().asString().endsWith("no provider");
    }

    @Test
    void aNameHasALimitedNumberOfRoles() {
        AccessList list = parse("user:a read\n".repeat(Limits.GRANTS_PER_TOKEN_MAX + 1));

        assertThat(list.tokenOf("user:a", List.of()).grants()).hasSize(Limits.GRANTS_PER_TOKEN_MAX);
        assertThat(list.problems()).hasSize(1);
    }
}
