package dev.ashlar.cli.output;

import java.util.List;

import dev.ashlar.cli.Terminal;
import dev.ashlar.common.cluster.Phase;

/**
 * Colours for what is not well: on a terminal alone, so that no program ever reads them, and never with
 * {@code NO_COLOR} (no-color.org) or {@code TERM=dumb}.
 */
final class Colors {
    private static final String RED = "31";
    private static final String GREEN = "32";
    private static final String YELLOW = "33";
    private static final String CYAN = "36";

    /** Blue, magenta and cyan. */
    private static final List<String> VERSIONS = List.of("34", "35", "36");

    private final boolean on;

    private Colors(boolean on) {
        this.on = on;
    }

    static Colors of(Terminal terminal) {
        return new Colors(terminal.interactive()
                && terminal.variable("NO_COLOR", "").isEmpty()
                && !terminal.variable("TERM", "").equals("dumb"));
    }

    /** The state of a process, or the health of a cluster. */
    String state(String word) {
        return switch (word) {
            case "down", "lost", "unavailable" -> paint(RED, word);
            case "degraded", "starting", "catching up", "waiting to stop", "stopping" -> paint(YELLOW, word);
            case "progressing" -> paint(CYAN, word);
            case "ok" -> paint(GREEN, word);
            default -> word;
        };
    }

    /** The state of a process. Being down after a planned stop is no alarm. */
    String state(String word, String phaseReason) {
        return word.equals("down") && Phase.PLANNED_STOP.equals(phaseReason) ? notice(word) : state(word);
    }

    /** What passes by itself. */
    String notice(String text) {
        return paint(YELLOW, text);
    }

    /** What belongs to the n-th version of a timeline. */
    String version(int n, String text) {
        return paint(VERSIONS.get(n % VERSIONS.size()), text);
    }

    /** What somebody has to look after. */
    String alarm(String text) {
        return paint(RED, text);
    }

    private String paint(String color, String text) {
        return on ? "\u001b[" + color + "m" + text + "\u001b[0m" : text;
    }

    /** Characters that are seen. */
    static int width(String text) {
        return text.indexOf('\u001b') < 0
                ? text.length()
                : text.replaceAll("\u001b\\[\\d*m", "").length();
    }
}
