/**
 * Shared definitions of stores, coordinators and the command line: limits, identities, error codes and
 * the JSON records that they exchange. Plain Java without a framework. Every module may use this one, and it uses no
 * other.
 */
package dev.ashlar.common;
