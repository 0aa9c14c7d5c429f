/** The chart, the machine that results come from, and the marked part of a page that a command may replace. */
package dev.ashlar.measure.report;
