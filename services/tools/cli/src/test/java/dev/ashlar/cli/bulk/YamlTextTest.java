package dev.ashlar.cli.bulk;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;

import static org.assertj.core.api.Assertions.assertThat;

/** {@link YamlText} is a full replacement of SnakeYAML's reader, also after an update of that library. */
class YamlTextTest {
    private static final List<String> PIECES = List.of(
            "a", "b: ", ": ", "- ", "\n", "\n  ", " ", "\t", "[", "]", "{", "}", ", ", "\"", "'", "|\n ", ">\n ", " #",
            "&x ", "*x", "---\n", "\\u00fc", "\\", "😀", "\u0085", "\u2028");

    @Test
    void noMethodReadsTheEmptyTextOfTheSuperclass() {
        assertThat(YamlText.class.getMethods())
                .filteredOn(method -> !Modifier.isStatic(method.getModifiers()))
                .<Class<?>>extracting(Method::getDeclaringClass)
                .doesNotContain(StreamReader.class);
    }

    @Test
    void eventsAndErrorsAreThoseOfSnakeYamlsReader() {
        Random random = new Random(1);
        for (int round = 0; round < 5_000; round++) {
            StringBuilder text = new StringBuilder();
            random.ints(random.nextInt(12), 0, PIECES.size()).forEach(i -> text.append(PIECES.get(i)));

            assertThat(events(new YamlText(text.toString())))
                    .as("%s", text)
                    .isEqualTo(events(new StreamReader(text.toString())));
        }
    }

    private static List<String> events(StreamReader reader) {
        List<String> events = new ArrayList<>();
        Parser parser = new ParserImpl(reader, new LoaderOptions());
        try {
            while (!parser.checkEvent(Event.ID.StreamEnd)) {
                Event event = parser.getEvent();
                events.add(event + position(event.getStartMark()) + position(event.getEndMark()));
            }
        } catch (MarkedYAMLException invalid) {
            events.add(invalid.getProblem() + position(invalid.getProblemMark()));
        }
        return events;
    }

    private static String position(Mark mark) {
        return " " + mark.getLine() + ":" + mark.getColumn();
    }
}
