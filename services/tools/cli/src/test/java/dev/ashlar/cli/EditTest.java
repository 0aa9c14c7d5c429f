package dev.ashlar.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class EditTest {
    private final FakeStore store = new FakeStore().answers(200, "one", "ETag", "\"7\"", "Content-Type", "text/plain");

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void whatTheEditorLeavesIsWrittenIfNobodyElseDid() {
        store.answers(200, "{\"key\":\"a\",\"revision\":8,\"shard\":0}");

        Ran ran = edit("printf 'two\\n' >");

        assertThat(ran.exit()).as(ran.err()).isZero();
        FakeStore.Asked put = store.asked.getLast();
        assertThat(put.body()).isEqualTo("two");
        assertThat(put.header("If-match")).isEqualTo("\"7\"");
        assertThat(put.header("Content-type")).isEqualTo("text/plain");
    }

    @Test
    void nothingIsWrittenWithoutAChangeOrWhenTheEditorFails() {
        assertThat(edit("true").out()).contains("nothing was written");
        assertThat(edit("false").exit()).isEqualTo(3);
        assertThat(store.asked).extracting(FakeStore.Asked::method).containsOnly("GET");
    }

    @Test
    void theTextIsKeptWhenSomebodyElseHasWritten() throws Exception {
        store.refuses(412, "revision_mismatch", "the key is at revision 8");

        Ran ran = edit("printf mine >");

        assertThat(ran.exit()).isEqualTo(3);
        Path kept = Path.of(ran.err().lines().findFirst().orElseThrow().replaceFirst(".* kept in ", ""));
        assertThat(kept).content().isEqualTo("mine");
        Files.delete(kept);
    }

    private Ran edit(String editor) {
        return Ran.ashlar(Map.of("EDITOR", editor), "", "edit", "a", "-e", store.url());
    }
}
