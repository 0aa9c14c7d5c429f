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

    TokenText(String text) {
        this.text = text;
    }

    int length() {
        return text.length();
    }

    @Override
    public int hashCode() {
        int hash = text.length();
        for (int i = Math.max(0, text.length() - HASHED_CHARS); i < text.length(); i++) {
            hash = 31 * hash + text.charAt(i);
        }
        return hash;
    }

    @Override
    public boolean equals(Object other) {
        if (!(other instanceof TokenText that) || that.text.length() != text.length()) {
            return false;
        }
        int difference = 0;
        for (int i = Math.max(0, text.length() - CONSTANT_TIME_CHARS); i < text.length(); i++) {
            difference |= text.charAt(i) ^ that.text.charAt(i);
        }
        return difference == 0 && text.equals(that.text);
    }
}
