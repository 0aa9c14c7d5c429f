/** Pure functions that format benchmark results as Markdown tables. */
package dev.ashlar.bench.report;
