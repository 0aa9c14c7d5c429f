package dev.ashlar.access.login;

/**
 * The text of a token as the key of a map. A JWT has about a thousand characters, and hashing all of them for each
 * request would cost a fifth of a get. This key hashes only the end, which belongs to the signature. It also compares
 * that end first, in constant time, so the duration of a lookup helps only a client who has the signature already.
 */
final class TokenText {
    /** 43 characters of base64 are 256 bits. */
    private static final int CONSTANT_TIME_CHARS = 43;

    private static final int HASHED_CHARS = 12;

    private final String text;
    private final int from;

    TokenText(String text) {
        this(text, 0);
    }

    /** The token at the end of a header, without a copy of it. */
    TokenText(String header, int from) {
        this.text = header;
        this.from = from;
    }

    int length() {
        return text.length() - from;
    }

    @Override
    public int hashCode() {
        int hash = length();
        for (int i = Math.max(from, text.length() - HASHED_CHARS); i < text.length(); i++) {
            hash = 31 * hash + text.charAt(i);
        }
        return hash;
    }

    @Override
    public boolean equals(Object other) {
        if (!(other instanceof TokenText that) || that.length() != length()) {
            return false;
        }
        int difference = 0;
        for (int i = Math.max(0, length() - CONSTANT_TIME_CHARS); i < length(); i++) {
            difference |= text.charAt(from + i) ^ that.text.charAt(that.from + i);
        }
        return difference == 0 && text.regionMatches(from, that.text, that.from, length());
    }
}
