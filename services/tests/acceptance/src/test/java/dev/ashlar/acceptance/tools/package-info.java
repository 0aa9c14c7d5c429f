/**
 * The installation of build tools on a new machine: {@code bin/get-tools} with archives that a test serves on the
 * loopback interface.
 */
package dev.ashlar.acceptance.tools;
