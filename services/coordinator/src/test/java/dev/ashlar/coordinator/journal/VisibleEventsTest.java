package dev.ashlar.coordinator.journal;

import java.util.List;
import java.util.Map;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.access.token.Grant;
import dev.ashlar.access.token.Role;
import dev.ashlar.access.token.Token;
import dev.ashlar.common.cluster.Event;

import static org.assertj.core.api.Assertions.assertThat;

class VisibleEventsTest {
    private static final Token TEAM = new Token("shop", List.of(), Map.of("a", List.of(new Grant("", Role.READ))));
    private static final Token ADMIN = new Token("root", List.of(new Grant("", Role.ADMIN)));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            keyspace_deleted | by token root at 10.0.0.7: delete keyspace a                 | delete keyspace a
            keyspace_deleted | by token root at 10.0.0.7: delete keyspace a-b               | hidden
            keyspace_deleted | by token "x at y: keyspace a" at 0:0::1: delete keyspace b   | hidden
            keyspace_deleted | by token "Ana \\" at y: B" at 0:0::1: delete keyspace a       | delete keyspace a
            keyspace_set     | as declared: create or update keyspace b with quota_bytes 1  | hidden
            keyspace_full    | the keyspace a has used 95 %                                 | the keyspace a has used 95 %
            keyspace_full    | the keyspace b has used 95 %                                 | hidden
            auth_changed     | by user u at ::1: add user keyspace in keyspace a            | add user keyspace in keyspace a
            auth_changed     | by user u at ::1: add user "x in keyspace a" in keyspace b   | hidden
            auth_changed     | by user u at ::1: add user "x in keyspace a                  | hidden
            backup_sent      | by an anonymous client at ::1: a backup of 1 shard           | a backup of 1 shard
            partial_backup_sent | by token root at ::1: a backup, without keyspace a and b  | hidden
            lock_forced      | by token root at ::1: in keyspace "a", release the lock keyspace, held by a | hidden
            of_a_later_release | by token root at ::1: rename b                             | hidden
            store_draining   | ordered by token user:ana@example.com at 10.0.0.7            | ordered by an operator
            leader_preferred | store-1: ordered by the automatic rollout | store-1: ordered by the automatic rollout
            """)
    void aTeamSeesOnlyItsKeyspacesAndNoCallers(String kind, String reason, String seen) {
        Event event = new Event(1, 1, kind, "store-0", reason);

        assertThat(VisibleEvents.to(TEAM, event).map(Event::reason).orElse("hidden"))
                .isEqualTo(seen);
        assertThat(VisibleEvents.to(ADMIN, event)).contains(event);
    }
}
