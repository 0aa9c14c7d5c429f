package dev.ashlar.cli;

import java.util.Map;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class DiffTest {
    private static final String CLUSTER = """
            {"items":[
             {"key":"app/gone","value":"Mg==","revision":2,"content_type":"text/plain"},
             {"key":"app/new","value":"bmV3","revision":7,"content_type":"text/plain"},
             {"key":"app/same","value":"MQ==","revision":1,"content_type":"text/plain"},
             {"key":"app/type","value":"MQ==","revision":1,"content_type":"text/plain"}],"cursor":null}
            """;

    private final FakeStore store = new FakeStore().answers(200, CLUSTER);

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void whatAnImportWouldChangeIsShown() {
        Ran ran = diff("""
                {"op":"put","key":"app/same","text":"1","content_type":"text/plain","ttl":"5s"}
                {"op":"put","key":"app/new","text":"old"}
                {"op":"put","key":"app/type","text":"1","content_type":"a/b"}
                {"op":"put","key":"app/more","text":"3"}
                {"op":"delete","key":"app/gone"}
                {"op":"delete","key":"app/never"}
                """);

        assertThat(ran.exit()).as(ran.err()).isEqualTo(1);
        assertThat(ran.out()).isEqualTo("""
                           KEY       BYTES  VALUE
                        -  app/gone  1      2
                        -  app/new   3      new
                        +  app/new   3      old
                        -  app/type  1      (text/plain)
                        +  app/type  1      (a/b)
                        +  app/more  1      3
                        """);
        assertThat(store.asked.getFirst().uri()).contains("prefix=app%2F&");
    }

    @Test
    void keysThatOnlyTheClusterHasAreShownBelowAPrefix() {
        String file = """
                {"op":"put","key":"app/same","text":"1"}
                {"op":"put","key":"app/gone","text":"2"}
                {"op":"put","key":"app/type","text":"1"}
                {"op":"put","key":"other","text":"5"}
                """;

        assertThat(diff(file, "app/", "-o", "json").out())
                .isEqualTo("{\"key\":\"app/new\",\"change\":\"only_in_cluster\"}\n");
        assertThat(diff(file).out()).doesNotContain("app/new").contains("+  other");
    }

    @Test
    void whatIsTheSameIsSilent() {
        Ran ran = diff("{\"key\":\"app/same\",\"text\":\"1\"}\n");

        assertThat(ran).isEqualTo(new Ran(0, "", ""));
    }

    @Test
    void aFileThatIsNoExportIsNotCompared() {
        Ran ran = diff("{\"key\":\"app/same\",\"text\":1}\n");

        assertThat(ran.exit()).isEqualTo(3);
        assertThat(ran.err()).contains("line 1, key app/same", "nothing was compared");
        assertThat(Ran.ashlar("diff", "/no/such/file", "-e", store.url()).err()).contains("no such file");
        assertThat(store.asked).isEmpty();
    }

    private Ran diff(String file, String... more) {
        String[] line = new String[more.length + 4];
        System.arraycopy(new String[] {"diff", "-", "-e", store.url()}, 0, line, 0, 4);
        System.arraycopy(more, 0, line, 4, more.length);
        return Ran.ashlar(Map.of(), file, line);
    }
}
