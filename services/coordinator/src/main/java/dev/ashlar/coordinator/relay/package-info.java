/**
 * The one way by which a coordinator passes a request on to another process: to the leading coordinator for views,
 * gates and administrative calls, and to a store for backups and for the keys of the dashboard. Callers choose the
 * addresses and the headers.
 */
package dev.ashlar.coordinator.relay;
