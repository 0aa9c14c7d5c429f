/**
 * The Quarkus extension, as applications see it. Besides these classes, an application injects {@link
 * dev.ashlar.client.AshlarClient} and {@link dev.ashlar.client.Election}. No other module depends on the extension.
 */
package dev.ashlar.quarkus;
