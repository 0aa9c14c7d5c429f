package dev.ashlar.cli.context;

/**
 * How a cluster is reached. A field that was not saved is empty.
 *
 * @param endpoint base URLs of stores
 * @param coordinator base URLs of coordinators; without them the stores are asked for theirs
 * @param tokenFile file with the bearer token: the token itself is kept nowhere else
 * @param authority PEM file that is believed for https
 */
public record Context(String endpoint, String coordinator, String tokenFile, String authority) {
    public static final Context NONE = new Context("", "", "", "");
}
