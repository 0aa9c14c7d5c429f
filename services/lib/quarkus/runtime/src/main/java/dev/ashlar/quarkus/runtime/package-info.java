/** The internals of the extension, which only Quarkus calls. Nothing here contacts a store during the build. */
package dev.ashlar.quarkus.runtime;
