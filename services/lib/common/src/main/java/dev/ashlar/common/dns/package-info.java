/**
 * Address lookups: {@link dev.ashlar.common.dns.Names} for threads that must not block, and
 * {@link dev.ashlar.common.dns.NameCache} for the cache of the JDK, which the main classes must configure before the
 * first lookup.
 */
package dev.ashlar.common.dns;
