/**
 * Tokens and their permissions, loaded from mounted files and looked up by the hash of the presented secret. Only
 * {@link dev.ashlar.access.token.TokenFiles} does I/O, to reload the files when they change. This package never stores
 * or logs a client's secret. It keeps the peer token in memory, since that must be sent.
 */
package dev.ashlar.access.token;
