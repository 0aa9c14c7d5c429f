/** Disks that return other data than was written to them. */
package dev.ashlar.acceptance.integrity;
