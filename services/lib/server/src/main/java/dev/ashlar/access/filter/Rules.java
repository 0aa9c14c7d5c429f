package dev.ashlar.access.filter;

import dev.ashlar.common.error.ApiException;

/**
 * The authorization rules of one service. Called on an event loop for every request that is not an administrator's, and
 * must have no side effects.
 */
public interface Rules {
    /**
     * Returns the permission that a request requires; {@link Permission.Admin} for an unknown route.
     *
     * @param method the HTTP method, in upper case
     * @param path the percent-encoded path with {@code //} and {@code ..} resolved, except in the path of a key or
     *     lock, whose name may contain them
     * @param query the raw query string, or null
     * @throws ApiException {@code invalid_argument} when the path or query names an invalid key or key prefix
     */
    Permission need(String method, String path, String query);
}
