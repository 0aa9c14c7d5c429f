/** The build steps of the extension. They are not part of the built application, and never contact a store. */
package dev.ashlar.quarkus.deployment;
