/**
 * The Job that gives a Helm release its first tokens and its certificate, so that no rendering of the chart has a secret.
 *
 * <p>The store's entry point calls {@link dev.ashlar.store.secrets.SecretsJob} in place of starting a store. The Job
 * never changes a Secret that exists.
 */
package dev.ashlar.store.secrets;
