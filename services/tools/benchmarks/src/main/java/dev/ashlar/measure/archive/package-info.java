/** The benchmark of continuous backup. */
package dev.ashlar.measure.archive;
