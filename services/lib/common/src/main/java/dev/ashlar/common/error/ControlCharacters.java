package dev.ashlar.common.error;

/**
 * The characters on which a terminal may act instead of showing them: the controls C0, DEL and C1, Unicode's line and
 * paragraph separators, and its controls for bidirectional text, which reorder the rest of a line.
 */
public final class ControlCharacters {
    private ControlCharacters() {}

    public static boolean contains(char c) {
        if (c >= ' ' && c <= '~') {
            return false;
        }
        return Character.isISOControl(c)
                || c == 0x061c
                || c == 0x200e
                || c == 0x200f
                || (c >= 0x2028 && c <= 0x202e)
                || (c >= 0x2066 && c <= 0x2069);
    }
}
