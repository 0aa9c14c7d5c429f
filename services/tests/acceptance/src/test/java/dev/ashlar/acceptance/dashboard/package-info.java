/** The dashboard in a real browser, on a real cluster. */
package dev.ashlar.acceptance.dashboard;
