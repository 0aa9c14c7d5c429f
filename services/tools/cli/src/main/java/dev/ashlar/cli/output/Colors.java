package dev.ashlar.cli.output;

import java.util.List;

import dev.ashlar.cli.Terminal;
import dev.ashlar.common.cluster.Phase;

/**
 * ANSI colours that highlight problems. They are used only on a terminal, so that scripts never see them, and never
 * with {@code NO_COLOR} (no-color.org) or {@code TERM=dumb}.
 */
final class Colors {
    private static final String RED = "31";
    private static final String GREEN = "32";
    private static final String YELLOW = "33";
    private static final String CYAN = "36";

    /** The colours that distinguish software versions in the timeline chart: blue, magenta and cyan. */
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

    /** Colours the state of a process, or the health of a cluster, by severity. */
    String state(String word) {
        return switch (word) {
            case "down", "lost", "unavailable" -> paint(RED, word);
            case "degraded", "starting", "catching up", "waiting to stop", "stopping" -> paint(YELLOW, word);
            case "progressing" -> paint(CYAN, word);
            case "ok" -> paint(GREEN, word);
            default -> word;
        };
    }

    /** Colours the state of a process. After a planned stop, "down" is yellow instead of red. */
    String state(String word, String phaseReason) {
        return word.equals("down") && Phase.PLANNED_STOP.equals(phaseReason) ? notice(word) : state(word);
    }

    /** Colours text yellow, for a temporary condition that needs no action. */
    String notice(String text) {
        return paint(YELLOW, text);
    }

    /**
     * Colours text to identify an Ashlar version in a {@link TimelineChart}, which shows the version that each process
     * ran over time. {@code n} numbers the versions from 0, in order of first appearance.
     */
    String version(int n, String text) {
        return paint(VERSIONS.get(n % VERSIONS.size()), text);
    }

    /** Colours text red, for a condition that needs an operator's attention. */
    String alarm(String text) {
        return paint(RED, text);
    }

    private String paint(String color, String text) {
        return on ? "\u001b[" + color + "m" + text + "\u001b[0m" : text;
    }

    /** Returns the display width of a text, excluding ANSI colour codes. */
    static int width(String text) {
        return text.indexOf('\u001b') < 0
                ? text.length()
                : text.replaceAll("\u001b\\[\\d*m", "").length();
    }
}
