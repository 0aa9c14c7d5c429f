package dev.ashlar.store.etcd.admin;

import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.ashlar.mvcc.Keyspaces;

/**
 * A host at which clients reach a keyspace: the inverse of {@code HostNames}.
 *
 * @param isKnown false for a name that the operator may still have to create
 */
record ClientHost(String name, boolean isKnown, boolean isService) {
    private static final Pattern POD = Pattern.compile("[^.]+\\.([^.]+)-headless(\\.[^.]+\\.svc)(\\..+|)");

    /**
     * @param advertised the host of this store
     * @param isNameOptional whether a bare address selects the keyspace too
     * @param resolves looks up a Service; outside Kubernetes, the DNS of a store says nothing about that of its clients
     */
    static ClientHost of(String keyspace, String advertised, boolean isNameOptional, Predicate<String> resolves) {
        Matcher pod = POD.matcher(advertised);
        if (pod.matches()) {
            String service = keyspace + pod.group(2);
            return isNameOptional && keyspace.equals(Keyspaces.DEFAULT_NAME)
                    ? new ClientHost(pod.group(1) + pod.group(2), true, true)
                    : new ClientHost(service, resolves.test(service + pod.group(3)), true);
        }
        if (isNameOptional) {
            return new ClientHost(advertised.matches("[^\\[]*:.*") ? "[" + advertised + "]" : advertised, true, false);
        }
        String host = advertised.equals("127.0.0.1") ? "localhost" : advertised;
        return new ClientHost(host.matches("[\\d.]+|.*:.*") ? keyspace : keyspace + "." + host, false, false);
    }
}
