package dev.ashlar.store.watch;

import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class WatchGroupsTest {
    @Test
    void anEventMeetsOnlyTheGroupsThatWatchTheBeginningOfItsKey() {
        WatchGroups groups = new WatchGroups();
        for (String text : List.of("", "a", "a", "ab", "ac", "abc", "b")) {
            groups.of(new Filter(text, false, -1, Client.PLAIN));
        }
        groups.of(new Filter("ab", true, 0, Client.PLAIN));

        assertThat(groups.candidates("ab"))
                .extracting(group -> group.filter().text())
                .containsExactly("", "a", "ab", "ab");

        groups.removeEmpty();

        assertThat(groups.candidates("ab")).isEmpty();
    }
}
