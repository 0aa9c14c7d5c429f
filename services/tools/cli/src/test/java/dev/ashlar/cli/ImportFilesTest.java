package dev.ashlar.cli;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.Limits;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** {@code ashlar import} of folders, {@code .env} and {@code .properties} files, and {@code --prune}. */
class ImportFilesTest {
    private static final String CLUSTER = """
            {"items":[
             {"key":"app/changed","value":"b2xk","revision":1,"content_type":"application/octet-stream"},
             {"key":"app/gone","value":"MQ==","revision":2,"content_type":"application/octet-stream"},
             {"key":"app/same","value":"MQ==","revision":3,"content_type":"application/octet-stream"},
             {"key":"app/timed","value":"MQ==","revision":4,"content_type":"text/plain","expires_in_ms":900}],
             "cursor":null}
            """;

    private final FakeStore store = new FakeStore();

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        store.close();
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, '', LF", "UTF-8, \uFEFF, CRLF", "UTF-8, '', CR", "UTF-16LE, \uFEFF, CRLF"})
    void anEnvFileIsReadHoweverItWasSaved(String charset, String mark, String ending) throws IOException {
        String text = mark + """
                PLAIN=grün
                # a comment

                export SPACED = two words  # a comment
                URL=postgres://db/a?b=c#d
                EMPTY=
                DOUBLE="a\\tb \\"c\\" # d \\\\" # a comment
                SINGLE='C:\\new ${HOME}'
                PEM="one
                two"
                LAST="\\${HOME}" # escaped""".replace("\n", ending.replace("CR", "\r").replace("LF", "\n"));
        Path file = Files.writeString(directory.resolve(".env.production"), text, Charset.forName(charset));
        accepts(8);

        Ran ran = ashlar(file, "--prefix", "e/");

        assertThat(sent())
                .as(ran.err())
                .containsExactly(
                        "e/PLAIN=grün",
                        "e/SPACED=two words",
                        "e/URL=postgres://db/a?b=c#d",
                        "e/EMPTY=",
                        "e/DOUBLE=a\tb \"c\" # d \\",
                        "e/SINGLE=C:\\new ${HOME}",
                        "e/PEM=one\ntwo",
                        "e/LAST=${HOME}");
        assertThat(ran.err()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a.env        | A=1;secret        | line 2: expected NAME=value
            a.env        | A=1;B="secret;C=2 | the quote that opens on line 2 is never closed
            a.env        | A="se"cret"       | line 1, key A: text follows the closing quote
            a.env        | A=1;B=sécret      | it is not UTF-8 text
            a.env        | # nothing         | it has no keys
            a.env        | a: secret;b: 2    | format is not known
            a.properties | a=1;dir=C:\\users | line 2 has \\u without
            a.properties | =secret           | the key is empty
            a.properties | a=secret \u0080    | neither all UTF-8 nor all ISO 8859-1
            a.properties | a=é;b=Ã¼secret    | neither all UTF-8 nor all ISO 8859-1
            a.properties | a=1;ï»¿b=secret   | line 2 begins with a byte order mark
            a.env        | A=1;ï»¿B=secret   | line 2 begins with a byte order mark
            a.properties | ÿþa\0=\0secret     | binary or UTF-16
            a.env        | A\0=\0secret       | binary or UTF-16
            """)
    void aBrokenFileIsNamedWithoutItsValues(String name, String lines, String message) throws IOException {
        Ran ran = ashlar(Files.writeString(directory.resolve(name), lines.replace(';', '\n'), ISO_8859_1));

        assertThat(ran.exit()).isEqualTo(3);
        assertThat(ran.err()).contains(message).doesNotContain("cret");
        assertThat(store.asked).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, \uFEFF", "ISO-8859-1, ''"})
    void propertiesAreThoseThatJavaReads(String charset, String mark) throws IOException {
        String text =
                mark + "a.b = grün\r\n! a comment\r\nc: \\u20ac\r\nd=one, \\\r\n   two\r\ne\\ f=\"x\"\r\na.b=grüner";
        accepts(4);

        ashlar(Files.writeString(directory.resolve("app.properties"), text, Charset.forName(charset)));

        assertThat(sent()).containsExactly("a.b=grüner", "c=€", "d=one, two", "e f=\"x\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"café", "ñ", "ña"})
    void propertiesMayEndWithALetterOfLatin1(String value) throws IOException {
        accepts(1);

        ashlar(Files.writeString(directory.resolve("app.properties"), "a=" + value, ISO_8859_1));

        assertThat(sent()).containsExactly("a=" + value);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '%', textBlock = """
            a.env        | B=`secret`            | backticks
            a.env        | B=secret\\¶ -Dc=d     | continues the line
            a.env        | B=x/$secret           | does not expand
            a.env        | B=db://${secret}/shop | does not expand
            a.env        | B=x$$1secret          | does not expand
            a.env        | B="x¶$(secret)"       | does not expand
            a.env        | B="\\\\${secret}"     | does not expand
            a.env        | B=my\\ secret         | unquoted backslash
            a.env        | B="C:\\new\\secret"   | escapes in double quotes
            a.env        | B:http://x?y=secret   | the name is not a variable's
            a.env        | export B=x C=secret   | a second variable
            a.env        | ;B=secret             | begin a comment with #
            a.env        | B+=secret             | the name is not a variable's
            a.properties | B=x\\secret           | Java does not keep
            a.properties | B=C:\\temp\\\\secret  | Java does not keep
            a.properties | #---¶A=secret         | a second document
            """)
    void syntaxThatWouldBeStoredAsItIsNotMeantIsRefusedWithItsLine(String name, String lines, String cause)
            throws IOException {
        Ran ran = ashlar(Files.writeString(directory.resolve(name), "A=1\n" + lines.replace('¶', '\n')));

        assertThat(ran.exit()).isEqualTo(3);
        assertThat(ran.err()).contains(cause, "line 2").doesNotContain("secret");
        assertThat(store.asked).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '%', textBlock = """
            a.env        | B=C:\\dir          | B=C:\\dir
            a.env        | B=x#y #z           | B=x#y
            a.env        | B=~/x;y            | B=~/x;y
            a.env        | B=host=db port=1   | B=host=db port=1
            a.env        | B=$5 or 5$         | B=$5 or 5$
            a.env        | B='${x} it\\'s'    | B=${x} it's
            a.env        | %B=\u00a0x\u00a0%  | B=x
            a.env        | Log:Level=x        | Log:Level=x
            a.env        | export=a b=c       | export=a b=c
            a.env        | B=1¶B=2            | B=2
            a.properties | # C:\\users¶B=x     | B=x
            a.properties | B=x\\¶#---         | B=x#---
            a.properties | B=1¶B:x\\¶ y       | B=xy
            a.properties | B='${x}' # y       | B='${x}' # y
            a.properties | B=\\"x\\"          | B="x"
            a.properties | #---¶B=x¶#---¶     | B=x
            """)
    void otherSyntaxIsReadAsComposeAndJavaReadIt(String name, String lines, String item) throws IOException {
        accepts(1);

        Ran ran = ashlar(Files.writeString(directory.resolve(name), lines.replace('¶', '\n')));

        assertThat(ran.err()).isEmpty();
        assertThat(sent()).containsExactly(item);
    }

    @ParameterizedTest
    @CsvSource({"APP.ENV, =", "APP.PROPERTIES, =", "APP.YAML, ': '"})
    void mixedLineEndingsAndBlankLinesChangeNoValue(String name, String separator) throws IOException {
        String text = "a=Сини 😀\r\n   \nb=x\u00a0y\rc=TRUE\n\n\n".replace("=", separator);
        Path file = Files.writeString(directory.resolve(name), text);
        accepts(3);

        Ran ran = name.endsWith("YAML") ? ashlar(file, "--flatten") : ashlar(file);

        assertThat(sent()).as(ran.err()).containsExactly("a=Сини 😀", "b=x\u00a0y", "c=TRUE");
    }

    @Test
    void aSkippedAssignmentDoesNotBringBackAnEarlierOne() throws IOException {
        accepts(1);

        ashlar(Files.writeString(directory.resolve("a.env"), "A=old\nB=1\nA=${NEW}\n"), "--skip");

        assertThat(sent()).containsExactly("B=1");
    }

    @Test
    void aListOfKeysMayHaveCommentsAndTrailingCommas() throws IOException {
        files("a.json", """
                // settings
                [ /* the first */
                  {"key": "a", "text": "http://x/*y*/ 😀",}, // "quoted" ]
                  {"key": "b", /* } */ "text": "2"},
                ] // end
                """);
        accepts(2);

        Ran ran = ashlar(directory.resolve("a.json"));

        assertThat(sent()).as(ran.err()).containsExactly("a=http://x/*y*/ 😀", "b=2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"a\": null, \"b\": \"null\", \"c\": [null, 1]}",
                "a: &none ~\nb: 'null'\nc: [*none, 1]\nd: NULL\ne: !!null x\nf: !!null\n",
                "<<: {a: 1}\na: null\nb: !!str null\nc: [~, 1]\n"
            })
    void aNullGivesNoKey(String text) {
        accepts(2);

        Ran ran = Ran.ashlar(Map.of(), text, "import", "-", "--flatten", "-e", store.url());

        assertThat(ran.err()).isEmpty();
        assertThat(sent()).containsExactly("b=null", "c[1]=1");
    }

    @Test
    void quotesAndEscapesKeepSpecialCharacters() throws IOException {
        files(
                "a.env",
                "A=1\nB='$x `y` #\\z' # note\nC=\"it's #1\"\n",
                "a.properties",
                "a=C\\:\\\\x\\\\\n#\\\nb=1\\\n 2\n");
        accepts(3);
        accepts(2);

        assertThat(ashlar(directory.resolve("a.env")).err()).isEmpty();
        assertThat(ashlar(directory.resolve("a.properties")).err()).isEmpty();
        assertThat(sent()).endsWith("a=C:\\x\\", "b=12");
    }

    @Test
    void theLastAssignmentAlsoCountsWhenKeysAreOnlyCreated() throws IOException {
        accepts(1);

        ashlar(Files.writeString(directory.resolve("a.env"), "A=1\nA=2\n"), "--if-absent");

        assertThat(sent()).containsExactly("A=2");
    }

    @Test
    void theItemsOfARepeatedKeyAreSentInTheirOrder() throws IOException {
        files("a.jsonl", "{\"key\":\"a\",\"text\":\"%s\"}\n".repeat(2).formatted("1", "2"));
        accepts(1);

        assertThat(ashlar(directory.resolve("a.jsonl")).err()).isEmpty();
        assertThat(sent()).containsExactly("a=1", "a=2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"8080", "true", "{}", "[]"})
    void aValueOfAnExportThatIsNoStringIsRefused(String value) throws IOException {
        files("consul.json", "[{\"key\":\"a\",\"flags\":0,\"value\":" + value + "}]");
        files("etcd.json", "{\"kvs\":[{\"key\":\"YQ==\",\"value\":" + value + "}]}");

        for (String name : List.of("consul.json", "etcd.json")) {
            Ran ran = ashlar(directory.resolve(name), "--check", "--allow-empty");

            assertThat(ran.exit()).isEqualTo(3);
            assertThat(ran.err()).contains("item 1, key a: `value` must be a JSON string");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"partition", "namespace"})
    void keysOfSeveralScopesOfConsulAreRefused(String scope) throws IOException {
        String item = "{\"key\":\"a\",\"flags\":0,\"value\":\"MQ==\",\"" + scope + "\":\"%s\"}";
        files("a.json", ("[" + item + "," + item + "]").formatted("eu", "us"));

        Ran ran = ashlar(directory.resolve("a.json"), "--skip");

        assertThat(ran.exit()).isEqualTo(3);
        assertThat(ran.err()).contains("item 2 is in a second namespace or partition");
    }

    @Test
    void textWithoutASeparatorIsNoPropertiesFile() throws IOException {
        Path file = Files.writeString(directory.resolve("app.properties"), "# see: the log\nnot found\n");

        assertThat(ashlar(file, "--prefix", "app/", "--prune").err()).contains("no line has = or :");
        assertThat(store.asked).isEmpty();
    }

    @Test
    void aPipeNeedsItsFormat() {
        accepts(1);

        Ran.ashlar(Map.of(), "A=1\n", "import", "-", "--format", "env", "-e", store.url());

        assertThat(sent()).containsExactly("A=1");
    }

    @Test
    void eachFileOfAFolderIsAKey() throws IOException {
        files("db/url", "postgres://db\r\n", "empty", "", ".git/HEAD", "main", "..data/mounted", "1");
        Files.createSymbolicLink(directory.resolve("mounted"), Path.of("..data/mounted"));
        accepts(3);

        Ran ran = ashlar(directory, "--prefix", "app/");

        assertThat(sent()).containsExactly("app/db/url=postgres://db\r\n", "app/empty=", "app/mounted=1");
        assertThat(ran.err()).contains("left out 2 hidden names");
    }

    @Test
    void filesThatCannotBeKeysStopTheImport() throws IOException {
        files("private", "1", "config/large", "x".repeat(Limits.VALUE_BYTES_MAX + 1), "config/ok", "1");
        Files.createSymbolicLink(directory.resolve("config/out"), Path.of("../private"));
        files("config/.git/config", "1");
        Files.createSymbolicLink(directory.resolve("config/git"), Path.of(".git/config"));
        Files.createSymbolicLink(directory.resolve("config/loop"), Path.of("."));
        Files.createSymbolicLink(directory.resolve("config/broken"), Path.of("missing"));

        Ran ran = ashlar(directory.resolve("config"));

        assertThat(ran.err())
                .contains("key large: a value has at most", "key out: the symbolic link leads out", "a loop")
                .contains("no target", "key git: the symbolic link leads to a hidden name", "5 of 6");
        assertThat(store.asked).isEmpty();
    }

    @Test
    void pruneWritesTheChangesAndThenDeletes() throws IOException {
        files("changed", "new", "new", "1", "same", "1", "timed", "1");
        store.answers(200, CLUSTER);
        accepts(3);
        accepts(1);

        Ran ran = ashlar(directory, "--prefix", "app/", "--prune");

        assertThat(ran.out()).as(ran.err()).isEqualTo("imported 3 keys, deleted 1, unchanged 1\n");
        assertThat(store.asked.getFirst().uri()).contains("prefix=app%2F&");
        assertThat(sent()).containsExactly("app/changed=new", "app/new=1", "app/timed=1", "delete app/gone");
    }

    @Test
    void pruneDeletesNothingAfterARefusedWrite() throws IOException {
        files("changed", "new");
        store.answers(200, CLUSTER).answers(207, "{\"items\":[{\"status\":507,\"code\":\"disk_full\"}]}");

        assertThat(ashlar(directory, "--prefix", "app/", "--prune").exit()).isEqualTo(3);
        assertThat(sent()).containsExactly("app/changed=new");
    }

    @Test
    void aDryRunListsKeysAndSendsNothing() throws IOException {
        files("changed", "new", "new", "1", "same", "1");
        store.answers(200, CLUSTER);

        Ran pruning = ashlar(directory, "--prefix", "app/", "--prune", "--dry-run");

        assertThat(pruning.exit()).isZero();
        assertThat(pruning.out()).isEqualTo("replace app/changed\ndelete app/gone\ndelete app/timed\ncreate app/new\n");
        assertThat(ashlar(directory, "--prefix", "app/", "--dry-run", "--if-absent", "-o", "json")
                        .out())
                .isEqualTo("{\"key\":\"app/new\",\"change\":\"create\"}\n");
        assertThat(sent()).isEmpty();
    }

    @Test
    void pruneRefusesWhatWouldDeleteTooMuch() throws IOException {
        files("none.json", "[]", "app.jsonl", "{\"key\":\"app/a\",\"text\":\"1\"}\n");
        Path empty = Files.createDirectory(directory.resolve("empty"));

        assertThat(ashlar(directory, "--prune").exit()).isEqualTo(2);
        assertThat(ashlar(directory, "--prune", "--prefix", "app").exit()).isEqualTo(2);
        assertThat(ashlar(directory, "--prune", "--prefix", "app/", "--if-absent")
                        .exit())
                .isEqualTo(2);
        assertThat(ashlar(Path.of(""), "--prune", "--prefix", "app/").exit()).isEqualTo(2);
        assertThat(ashlar(empty, "--prune", "--prefix", "app/").err()).contains("--allow-empty");
        assertThat(ashlar(directory.resolve("none.json"), "--prune", "--prefix", "app/")
                        .err())
                .contains("would delete everything below app/");
        assertThat(ashlar(directory.resolve("app.jsonl"), "--prune", "--prefix", "app/")
                        .err())
                .contains("already begin with app/");
        assertThat(store.asked).isEmpty();

        store.answers(200, CLUSTER);
        accepts(4);
        assertThat(ashlar(empty, "--prune", "--prefix", "app/", "--allow-empty").out())
                .isEqualTo("imported 0 keys, deleted 4, unchanged 0\n");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, '', LF", "UTF-8, \uFEFF, CRLF", "UTF-16LE, \uFEFF, CRLF"})
    void yamlIsFlattenedWithItsScalarsAsTheyWereTyped(String charset, String mark, String ending) throws IOException {
        String text = mark + """
                ---
                base: &base {port: 007, tls: no}  # a comment
                db:
                  tls: 'yes'
                  <<: *base
                  hosts:
                    - name: "gr\\u00fcn 😀"
                    - [1.10, 1e3]
                  "[a.b]": 2027-01-01
                "%dev":
                  cors: {~: true, none: [], nothing: null}
                pem: |
                  one
                  two
                color: # none
                ---
                """.replace("\n", ending.replace("CR", "\r").replace("LF", "\n"));
        Path file = Files.writeString(directory.resolve("application.yml"), text, Charset.forName(charset));
        accepts(12);

        Ran ran = ashlar(file, "--flatten");

        assertThat(sent())
                .as(ran.err())
                .containsExactly(
                        "base.port=007",
                        "base.tls=no",
                        "db.tls=yes",
                        "db.hosts[0].name=grün 😀",
                        "db.hosts[1][0]=1.10",
                        "db.hosts[1][1]=1e3",
                        "db[a.b]=2027-01-01",
                        "db.port=007",
                        "%dev.cors=true",
                        "%dev.cors.none=",
                        "pem=one\ntwo\n",
                        "color=");
        assertThat(ran.err()).isEmpty();
    }

    @Test
    void nestedJsonIsFlattenedAlsoFromAPipe() {
        String json =
                "{\n\t// a comment\n\t\"a\": {\"b\": [1.10, -0, 1E3, true, \"x\\/y\"],},\n\t\"c\": 12345678901234567890}";
        accepts(6);

        Ran ran = Ran.ashlar(
                Map.of(), json, "import", "-", "--flatten", "--format", "json", "--prefix", "p/", "-e", store.url());

        assertThat(sent())
                .as(ran.err())
                .containsExactly(
                        "p/a.b[0]=1.10",
                        "p/a.b[1]=-0",
                        "p/a.b[2]=1E3",
                        "p/a.b[3]=true",
                        "p/a.b[4]=x/y",
                        "p/c=12345678901234567890");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"a":{"b":1.10,"c":null}}      | a.b=1.10
            {;  "a": "\\ud83d\\ude00 //";}  | a=😀 //
            {;\t"port": 5432;}             | port=5432
            {url: http://db/a}             | url=http://db/a
            /*: all                        | /*=all
            /**/: {port: 5432}             | /**/.port=5432
            """)
    void aPipeIsFlattenedAsYamlWhichIncludesPlainJson(String text, String item) {
        accepts(1);

        Ran ran = Ran.ashlar(Map.of(), text.replace(';', '\n'), "import", "-", "--flatten", "-e", store.url());

        assertThat(sent()).as(ran.err()).containsExactly(item);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/* generated */ {\"port\": 5432}",
                "/* by: me */ {\"port\":5432}",
                "// settings\n{\"port\": 5432}",
                "// settings\n{\"port\":5432}",
                "{\"port\": 5432 // default\n}",
                "{\"port\": 5432 /* a, b */}"
            })
    void jsonThatIsNoYamlNeedsItsFormatInAPipe(String text) {
        Ran refused = Ran.ashlar(Map.of(), text, "import", "-", "--flatten", "-e", store.url());

        assertThat(refused.exit()).isEqualTo(3);
        assertThat(refused.err()).contains("add --format json");

        accepts(1);
        Ran.ashlar(Map.of(), text, "import", "-", "--flatten", "--format", "json", "-e", store.url());
        assertThat(sent()).containsExactly("port=5432");
    }

    @Test
    void belowQuarkusANameWithADotGetsQuotes() throws IOException {
        files("a.yaml", """
                quarkus:
                  rest-client:
                    org.acme.Shop: {url: a}
                    '"org.acme.Cart"': {url: b}
                "%dev": {quarkus: {org.acme: c}}
                logging: {org.acme: d}
                """);
        accepts(4);

        Ran ran = ashlar(directory.resolve("a.yaml"), "--flatten");

        assertThat(ran.err()).isEmpty();
        assertThat(sent())
                .containsExactly(
                        "quarkus.rest-client.\"org.acme.Shop\".url=a",
                        "quarkus.rest-client.\"org.acme.Cart\".url=b",
                        "%dev.quarkus.\"org.acme\"=c",
                        "logging.org.acme=d");
    }

    /** A semicolon stands for a line break. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a.yaml | a: 1;---;a: secret            | a second document begins on line 3
            a.yaml | a: {b: 1};a: {c: secret}      | line 2 repeats the name 'a'
            a.yaml | a.b: 1;a:;  b: secret         | lines 1 and 3 both give the key 'a.b'
            a.yaml | a: 1;b: #secret               | line 2 has no value
            a.yaml | a: &secret                    | line 1 has no value
            a.yaml | a:;  b:secret;  c:1           | line 2 lacks a blank after its colon
            a.yaml | a: !secret                    | line 1 has a tag
            a.yaml | a: *secret                    | line 1, column 4. The alias names no anchor
            a.yaml | a: &x [*x]                    | line 1 contains an alias of itself
            a.yaml | a: &x {b: {<<: *x}}           | line 1 contains an alias of itself
            a.yaml | a: ! secret                   | line 1 has a tag
            a.yaml | a: !!secret x                 | line 1 has a tag
            a.yaml | a: {{ secret }}               | a template
            a.yaml | a: {<<: secret}               | not a mapping
            a.yaml | a:;\tb: secret                | cannot be read as YAML 1.1 at line 2
            a.yaml | a:;\u00a0\u00a0b: secret      | line 2 is indented with non-breaking
            a.yaml | a:;  b:\u00a0secret            | line 2 has a non-breaking space
            a.yaml | a: 1;b: "secret               | from line 2
            a.yaml | a: 1;b: \u001bsecret          | line 2 has the character U+001B
            a.yaml | a:\tsecret                    | line 1, column 3. Replace the tab
            a.yaml | a: "x\\/secret"               | write / without one
            a.yaml | a: "x\\Usecretive"            | begins an escape
            a.yaml | a: "x\\UFFFFFFFFsecret"       | backslash
            a.yaml | a: [http://x/a?secret]        | put a value with ? in quotes
            a.yaml | a: !secret!x b                | YAML 1.1 at line 1
            a.yaml | a: 1;secret;b: 2              | A name ends with a colon
            a.yaml | a=secret                      | needs names at the top level
            a.yaml | - secret                      | this is a list
            a.yaml | ---                           | it has no keys
            a.json | {"a": 1,;"a": "secret"}       | line 2 repeats the name 'a'
            a.json | {"a": 1,;"b": secret}         | not valid JSON at line 2
            a.json | {"a": {"b": "secret"}         | cut short
            a.json | {"a": 1};{"a": "secret"}      | a second document begins on line 2
            """)
    void whatCannotBeFlattenedIsRefusedWithItsCause(String name, String text, String cause) throws IOException {
        assertFlattenRefuses(name, text.replace(';', '\n'), cause);
    }

    @Test
    @Tag("slow")
    void flatteningHasLimits() throws IOException {
        StringBuilder aliases = new StringBuilder("a0: &a0 [x, x, x, x]\n");
        StringBuilder chain = new StringBuilder("a0: &a0 [x]\n");
        for (int i = 1; i < 70; i++) {
            aliases.append("a%1$d: &a%1$d [*a%2$d, *a%2$d, *a%2$d, *a%2$d]\n".formatted(i, i - 1));
            chain.append("a%1$d: &a%1$d [*a%2$d]\n".formatted(i, i - 1));
        }

        assertFlattenRefuses("a.yaml", aliases.toString(), "expands to more than 500000 nodes");
        assertFlattenRefuses("a.yaml", chain.toString(), "more than 64 levels");
        assertFlattenRefuses("a.yaml", "a: " + "[".repeat(10_000), "more than 64 levels");
        assertFlattenRefuses("a.json", "{\"a\":" + "[".repeat(10_000), "more than 64 levels");
        // The missing brackets show that the parser stops at the limit, before it has built the whole tree.
        assertFlattenRefuses("a.json", "{\"a\":[" + "0,".repeat(500_000), "expands to more than 500000 nodes");
        assertFlattenRefuses("a.yaml", "a: [" + "0,".repeat(510_000), "expands to more than 500000 nodes");
        assertFlattenRefuses("a.yaml", "a: " + "x".repeat(3 << 20), "larger than 3 MiB");
    }

    private void assertFlattenRefuses(String name, String text, String cause) throws IOException {
        Ran ran = ashlar(Files.writeString(directory.resolve(name), text), "--flatten");

        assertThat(ran.exit()).isEqualTo(3);
        assertThat(ran.err()).contains(cause, "Nothing was written").doesNotContain("secret", "FFFF");
        assertThat(store.asked).isEmpty();
    }

    private void files(String... namesAndTexts) throws IOException {
        for (int i = 0; i < namesAndTexts.length; i += 2) {
            Path file = directory.resolve(namesAndTexts[i]);
            Files.createDirectories(file.getParent());
            Files.writeString(file, namesAndTexts[i + 1]);
        }
    }

    /** Prepares the response to a batch of this many items. */
    private void accepts(int items) {
        store.answers(200, "{\"items\":[" + ",{\"status\":200}".repeat(items).substring(1) + "]}");
    }

    /** The items of all batches, as {@code key=value} or {@code delete key}. */
    private List<String> sent() {
        List<String> sent = new ArrayList<>();
        for (FakeStore.Asked request : store.asked) {
            for (JsonValue item : request.method().equals("POST") ? itemsOf(request.body()) : JsonValue.NOTHING) {
                String key = item.path("key").asText();
                byte[] value = Base64.getDecoder().decode(item.path("value").asText());
                sent.add(
                        item.path("op").asText().equals("put")
                                ? key + "=" + new String(value, UTF_8)
                                : "delete " + key);
            }
        }
        return sent;
    }

    private static JsonValue itemsOf(String body) {
        try {
            return JsonValue.parse(body.getBytes(UTF_8)).path("items");
        } catch (IOException notJson) {
            throw new AssertionError(body, notJson);
        }
    }

    private Ran ashlar(Path source, String... options) {
        return Ran.ashlar(Stream.concat(Stream.of("import", source.toString(), "-e", store.url()), Stream.of(options))
                .toArray(String[]::new));
    }
}
