package dev.ashlar.cli.context;

/**
 * The saved connection settings of a cluster. Unset fields are empty.
 *
 * @param endpoint base URLs of stores
 * @param coordinator base URLs of coordinators; if empty, they are discovered through the stores
 * @param tokenFile file with the bearer token; the token itself is never saved
 * @param tokenCommand shell command that prints the bearer token
 * @param authority PEM file with the CA to trust for HTTPS
 */
public record Context(String endpoint, String coordinator, String tokenFile, String tokenCommand, String authority) {
    public static final Context NONE = new Context("", "", "", "", "");
}
