/**
 * Access control and overload protection. The store and the coordinator put an
 * {@link dev.ashlar.access.filter.AccessFilter} in front of all their routes. This package does not know what the
 * routes do.
 */
package dev.ashlar.access;
