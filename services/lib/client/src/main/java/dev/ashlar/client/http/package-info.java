/**
 * The HTTP layer of the client: paths for keys, failover between servers, retries and timeouts, and errors as one code
 * and one sentence. Used by {@link dev.ashlar.client.AshlarClient}, and by the command line for the calls that
 * applications do not need (coordinators, backup). This package knows no leaders: a
 * {@link dev.ashlar.client.http.Route} selects the servers. It keeps no routing state between calls.
 */
package dev.ashlar.client.http;
