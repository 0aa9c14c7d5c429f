/** Strict parsing of query strings: parameters, percent-encoding and durations. Pure functions. */
package dev.ashlar.common.query;
