/**
 * The exceptions of the client. All are unchecked, and have a stable code. Three outcomes have their own types: a
 * condition that does not hold, an unknown outcome, and a cluster that cannot be reached.
 */
package dev.ashlar.client.error;
