package dev.ashlar.common.syntax;

import java.util.Arrays;
import java.util.List;

/** Suggests a correction for a mistyped word. */
public final class Words {
    private static final int STEPS_MAX = 2;

    private Words() {}

    /**
     * Returns the word that was probably meant, or the empty string. A candidate begins with the typed text, is an
     * anagram of it, or is within an edit distance of two.
     */
    public static String nearest(String typed, List<String> words) {
        String nearest = "";
        int best = Math.min(STEPS_MAX, typed.length() / 2) + 1;
        for (String word : words) {
            boolean near = (typed.length() > 3 && word.startsWith(typed))
                    || letters(typed).equals(letters(word));
            int steps = near ? 1 : steps(typed, word);
            if (steps < best) {
                best = steps;
                nearest = word;
            }
        }
        return nearest;
    }

    /** Returns the letters of a word in sorted order, which is equal for anagrams. */
    private static String letters(String word) {
        char[] letters = word.toCharArray();
        Arrays.sort(letters);
        return new String(letters);
    }

    /** Levenshtein distance: the number of letters to insert, delete or replace. */
    private static int steps(String from, String to) {
        int[] row = new int[to.length() + 1];
        for (int j = 0; j <= to.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= from.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int replace = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replace, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[to.length()];
    }
}
