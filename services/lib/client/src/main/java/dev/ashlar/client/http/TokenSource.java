package dev.ashlar.client.http;

/** A bearer token that can change while a client runs. Implementations are thread-safe. */
public interface TokenSource {
    /** The token to send now. */
    String current();

    /** The token to send after a server has refused one: that same token if there is no newer one. May block. */
    String after(String refused);
}
