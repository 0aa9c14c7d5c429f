package dev.ashlar.node.config;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The names of all {@code ASHLAR_*} variables. SmallRye ignores a variable that it does not know, and reads any text as
 * a boolean, so a typing error would silently mean the default.
 *
 * <p>A service accepts the variables of Ashlar's other programs, since one shell or ConfigMap often serves several.
 */
final class Variables {
    private static final String PREFIX = "ASHLAR_";

    /** The settings of stores and coordinators that are true or false. */
    private static final Set<String> FLAGS = names("""
            ACCESS_LOG ALL_ENTRIES_HEAVY AUTOMATIC_ROLLOUT AWAIT_RESTORE ETCD_REQUIRE_KEYSPACE FAST_FAILOVER
            LOG_RESERVE TRUST_DISK""");

    /** The other settings of stores and coordinators. */
    private static final Set<String> OF_SERVICES = names("""
            ADVERTISE_HOST AUDIT_CHANGES AUTH AUTH_ACCESS_FILE AUTH_AUDIENCE AUTH_CACHE_DIR AUTH_PEER_TOKEN_FILE
            AUTH_TOKENS_FILE BACKUP_BYTES_PER_SECOND BLOCK_CACHE_BYTES BODY_BYTES_IN_FLIGHT_MAX CONCURRENCY_MAX
            CONCURRENCY_TARGET_MS CONNECTIONS_PER_CLIENT_MAX COORDINATORS CORS_ORIGINS DATA_DIR
            DECOMMISSION_TIMEOUT_MS DRAIN_TIMEOUT_MS ELECTION_MS ETCD_CLIENT_CA_FILE ETCD_DEFAULT_HOSTS ETCD_PORT
            ETCD_PROGRESS_MS EVENT_LOOPS EXPECT EXPECT_STORES HEARTBEAT_MS KEYSPACES_DIR KEYSPACE_RETENTION
            LOG_CACHE_BYTES MEMTABLE_BYTES MIN_FREE_BYTES NAME NODE OIDC_AUDIENCE OIDC_CA_FILE OIDC_GROUPS_CLAIM
            OIDC_ISSUER OIDC_USER_CLAIM PEER_HOST PEER_PORT REPAIR_AFTER_MS
            REPLICATION_FACTOR RETENTION_DIR SHARDS START_ALONE_AFTER_MS STOP_TIMEOUT_MS TLS_DIR
            VALUE_BYTES_MAX VERIFY_BYTES_PER_SECOND VERIFY_EVERY_MS VERSION WAL_SEGMENT_BYTES WATCH_UNSENT_BYTES_MAX
            ZONE""");

    /** The variables of the command line, the Jobs, the manifests and the build. */
    private static final Set<String> OF_OTHER_PROGRAMS = names("""
            ARCHIVE_BASE_AFTER_MIB ARCHIVE_BASE_EVERY ARCHIVE_KEEP ARCHIVE_UPLOAD_EVERY CACHE CALLER_LC_ALL
            CA_FILE CHECKPOINT CONFIG CONTEXT COORDINATOR CURSOR DEV_JAVA_OPTS ENDPOINT EVENT FENCING HOME
            IF_REVISION IF_VALUE IN_TOKEN_COMMAND KEEP KEY KEYSPACE LOCK_KEYSPACE LOCK_LEASE MANAGEMENT_HOST
            MANAGEMENT_PORT NAMESPACE REVISION S3_CA_FILE S3_KEEP S3_PART_MIB S3_URL SEPARATE_APIS SORT_DIR STORE_URL
            TOKEN TOKEN_COMMAND TOKEN_FILE WAIT_S""");

    /** The variables that Kubernetes sets for a Service such as {@code ashlar-store}, and the tests' last release. */
    private static final Pattern GENERATED =
            Pattern.compile("(.*_)?(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT_[0-9]+_(TCP|UDP|SCTP)(_.*)?)|LAST_RELEASE");

    private static final Pattern SERVICE_LINK = Pattern.compile("(tcp|udp|sctp)://.*");

    private Variables() {}

    /** Returns a message for each unknown name, and for each flag that is neither true nor false. */
    static List<String> problems(Map<String, String> environment) {
        return environment.keySet().stream()
                .filter(name -> name.startsWith(PREFIX))
                .sorted()
                .map(name -> problem(name.substring(PREFIX.length()), environment.get(name)))
                .filter(problem -> !problem.isEmpty())
                .toList();
    }

    private static String problem(String name, String value) {
        if (FLAGS.contains(name)) {
            boolean isValid = Set.of("true", "false").contains(value.toLowerCase(Locale.ROOT));
            return isValid ? "" : PREFIX + name + " is '" + value + "'; it must be true or false";
        }
        boolean isKnown = OF_SERVICES.contains(name)
                || OF_OTHER_PROGRAMS.contains(name)
                || GENERATED.matcher(name).matches()
                || (name.endsWith("PORT") && SERVICE_LINK.matcher(value).matches());
        // The message omits the value, which may be a secret.
        return isKnown ? "" : PREFIX + name + " is not a setting; correct its name as in docs/settings.md, or unset it";
    }

    private static Set<String> names(String text) {
        return Set.of(text.split("\\s+"));
    }
}
