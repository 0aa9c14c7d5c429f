/**
 * Verification of tokens against their issuers: Kubernetes, and an OIDC provider. {@link dev.ashlar.node.login.LoginSetup}
 * builds the logins of a store or coordinator from its settings. jose4j parses tokens and checks their signatures; the
 * messages of its exceptions quote the token, so they are never logged or sent. A token goes nowhere but to the API server.
 */
package dev.ashlar.node.login;
