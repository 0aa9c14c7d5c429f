/** Tests of the checks that run at the end of every cluster under test. */
package dev.ashlar.acceptance.cluster;
