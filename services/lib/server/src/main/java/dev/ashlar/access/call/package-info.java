/**
 * The table of the endpoints of the store's HTTP API, {@link dev.ashlar.access.call.HttpCall}. The access filter,
 * admission control and the store's routes read the table. This package holds only data, and uses no other package.
 */
package dev.ashlar.access.call;
