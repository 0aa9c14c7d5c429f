/**
 * Common parts of the HTTP responses of all processes: error bodies (RFC 9457) and cache headers. The routes of stores
 * and coordinators call this package on event loops. It does not decide whether a request is served.
 */
package dev.ashlar.access.answer;
