/**
 * The committed Kubernetes manifests and those that quarkus-kubernetes generates are the same.
 *
 * <p>{@code make manifests} rewrites {@code gitops/base/<service>/generated} through
 * {@link dev.ashlar.acceptance.manifests.ManifestDriftTest}; in every other run the same test fails when they differ.
 * Values that differ from build to build (versions, timestamps, registry) are ignored. These tests need no cluster.
 */
package dev.ashlar.acceptance.manifests;
