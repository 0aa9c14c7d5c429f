/**
 * Authentication and authorization of HTTP requests. {@link dev.ashlar.access.filter.AccessFilter} runs before all
 * routes, looks up the required permission in its service's rules, and passes the request on or responds with 401, 403
 * or 429. A route without a rule requires an administrator.
 */
package dev.ashlar.access.filter;
