package dev.ashlar.coordinator.rollout.probe;

/**
 * The addresses of one store.
 *
 * @param host the advertised host, for which the store's certificate is valid
 * @param etcdPort 0 if etcd's API is off
 */
public record ProbeTarget(String host, int httpPort, int etcdPort, String podIp, int managementPort) {}
