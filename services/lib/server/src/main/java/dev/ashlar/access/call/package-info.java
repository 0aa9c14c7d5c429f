/**
 * The table of the store's HTTP calls, {@link dev.ashlar.access.call.HttpCall}. The access filter, admission control
 * and the store's routes read it. It holds data only, and uses no other package.
 */
package dev.ashlar.access.call;
