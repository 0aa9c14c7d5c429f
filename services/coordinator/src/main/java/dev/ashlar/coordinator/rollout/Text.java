package dev.ashlar.coordinator.rollout;

/** Excerpts of other programs' messages, as one line for an annotation. */
final class Text {
    private Text() {}

    static String head(String text, int charsMax) {
        return printable(text.substring(0, Math.min(text.length(), charsMax)));
    }

    static String tail(String text, int charsMax) {
        return printable(text.substring(Math.max(0, text.length() - charsMax)));
    }

    /** Half of a surrogate pair would return from Kubernetes as another character, and be written again and again. */
    private static String printable(String text) {
        return text.replaceAll("[\\p{Cc}\\p{Cs}]", " ");
    }
}
