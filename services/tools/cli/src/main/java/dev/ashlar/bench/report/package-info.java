/** Results as Markdown tables. Pure functions. */
package dev.ashlar.bench.report;
