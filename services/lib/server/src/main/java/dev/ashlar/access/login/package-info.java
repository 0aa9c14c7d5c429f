/**
 * Logins with tokens that Kubernetes or an OIDC provider has issued. {@link dev.ashlar.access.login.Logins} caches who
 * each token names, and the {@link dev.ashlar.access.login.AccessList} says what that name may do. Both APIs use it
 * through {@link dev.ashlar.access.Access}. This package never calls an issuer, which {@code node.login} does, and never
 * logs a token.
 */
package dev.ashlar.access.login;
