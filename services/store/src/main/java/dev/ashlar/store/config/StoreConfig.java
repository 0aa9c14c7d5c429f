package dev.ashlar.store.config;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;

/**
 * Settings of a store: {@code ashlar.*} properties, or {@code ASHLAR_*} in the environment. {@code ConfigCheck} has the
 * permitted values.
 */
@ConfigMapping(prefix = "ashlar")
public interface StoreConfig {
    /** Name of the process, unique in the cluster: the pod name. */
    @WithDefault("${HOSTNAME:store-0}")
    String name();

    /**
     * Version that the process reports, or an image reference whose tag is that version. Images set it to their tag;
     * the default is the version of the build.
     */
    Optional<String> version();

    /** Directory of the replicas and the log. */
    @WithDefault("/data")
    String dataDir();

    /** Coordinators: base URLs separated by commas, or {@code srv:} and a DNS SRV name. */
    @WithDefault("srv:_http._tcp.coordinator-headless")
    String coordinators();

    /** Host at which other processes reach this one, without a port. */
    @WithDefault("127.0.0.1")
    String advertiseHost();

    /** Address on which this process listens for peers. */
    @WithDefault("${quarkus.http.host}")
    String peerHost();

    /** Port on which this process listens for peers. */
    @WithDefault("8090")
    int peerPort();

    /** Port for clients of etcd; 0 for none. */
    @WithDefault("0")
    int etcdPort();

    /** File with the CAs of client certificates for etcd's API. The common name selects a token or an etcd user. */
    Optional<String> etcdClientCaFile();

    /** Host names that mean the keyspace {@code default} of etcd's API, without ports and separated by commas. */
    Optional<List<String>> etcdDefaultHosts();

    /** Whether etcd's API refuses a request whose host and token select no keyspace, instead of using {@code default}. */
    @WithDefault("false")
    boolean etcdRequireKeyspace();

    /** Directory that declares keyspaces of etcd's API: one file for each, with its quota, such as 2GiB. */
    Optional<String> keyspacesDir();

    /**
     * History that automatic compaction leaves to keyspaces without a retention of their own: an age such as 1h, a
     * number of revisions such as 10000rev, or 0 to keep all history.
     */
    @WithDefault("0")
    String keyspaceRetention();

    /** Directory with the retention of single keyspaces: one file for each, named like the keyspace. */
    Optional<String> retentionDir();

    /** How often a watch of etcd's API that asked for it learns that nothing has changed, in milliseconds. */
    @WithDefault("600000")
    long etcdProgressMs();

    /** Node, or machine, that runs this process. The status warns when the loss of one would cost a quorum. */
    Optional<String> node();

    /** Zone, or other failure domain, of this process; empty when there is none. */
    Optional<String> zone();

    /**
     * RocksDB block cache of the process, in bytes. Default: a share of the container's limit, see {@link StoreMemory}.
     */
    OptionalLong blockCacheBytes();

    /**
     * RocksDB write buffers of the process, in bytes. Default: a share of the container's limit, see
     * {@link StoreMemory}.
     */
    OptionalLong memtableBytes();

    /** Size of a segment of the log, in bytes. */
    @WithDefault("67108864")
    long walSegmentBytes();

    /** Cache of recent log entries, in bytes. Default: a share of the heap, see {@link StoreMemory}. */
    OptionalLong logCacheBytes();

    /** Interval between heartbeats of a leader to its followers, in milliseconds. */
    @WithDefault("250")
    long heartbeatMs();

    /** Election timeout: time without a heartbeat after which followers elect a new leader, in milliseconds. */
    @WithDefault("1250")
    long electionMs();

    /** Whether followers replace a leader at once when it accepts no connections. */
    @WithDefault("true")
    boolean fastFailover();

    /** Free disk space below which the store refuses writes, in bytes. */
    @WithDefault("33554432")
    long minFreeBytes();

    /** Maximum size of a value in the HTTP API, in bytes. */
    @WithDefault("1048576")
    int valueBytesMax();

    /**
     * Limit for request bodies and their parsed form, on both ports together, in bytes. Default: a share of the heap,
     * see {@link StoreMemory}.
     */
    OptionalLong bodyBytesInFlightMax();

    /**
     * Limit for watch events that clients have not received yet, of all watches together, in bytes. Default: a share of
     * the heap's size, see {@link StoreMemory}.
     */
    OptionalLong watchUnsentBytesMax();

    /** How long a stopping store waits for its leaderships to move to other stores, in milliseconds. */
    @WithDefault("10000")
    long drainTimeoutMs();

    /** How long a stopping store waits until every shard on it keeps a majority without it, in milliseconds. */
    @WithDefault("540000")
    long stopTimeoutMs();

    /**
     * How long a stopping store waits for its replicas to move to other stores after its StatefulSet was scaled down,
     * in milliseconds.
     */
    @WithDefault("540000")
    long decommissionTimeoutMs();

    /**
     * How long a starting store looks for a coordinator before it serves with the map and the incarnation of its last
     * run, in milliseconds; 0 means forever.
     */
    @WithDefault("10000")
    long startAloneAfterMs();

    /**
     * Whether the store votes although its disk is, or may be, an older copy. That can lose acknowledged writes, so set
     * it only during a recovery. It raises the alarm {@code disk_trusted}.
     */
    @WithDefault("false")
    boolean trustDisk();

    /**
     * Shortest interval between comparisons of the replicas of a shard, in milliseconds; 0 turns the comparison off. A
     * large shard rests as long as its last comparison took.
     */
    @WithDefault("900000")
    long verifyEveryMs();

    /** Maximum read rate of the comparison of replicas, in bytes per second. */
    @WithDefault("16777216")
    long verifyBytesPerSecond();

    /** Maximum rate at which a store sends one backup, in bytes per second. Default: no limit. */
    OptionalLong backupBytesPerSecond();

    /** Whether the log keeps applied entries for the archiver, within the log's target of eight segments. */
    @WithDefault("false")
    boolean logReserve();

    /**
     * Threads that serve connections. Default: by the number of processors. Read from the environment only, see
     * {@link EventLoops}.
     */
    OptionalInt eventLoops();

    /** For tests: whether the apply thread applies every log entry, and not only the heavy ones. Writes are slower. */
    @WithDefault("false")
    boolean allEntriesHeavy();

    /** Maximum number of concurrent requests for keys; the store lowers it while requests are slow. */
    @WithDefault("4096")
    int concurrencyMax();

    /** Average duration of requests for keys above which the store admits fewer of them, in milliseconds. */
    @WithDefault("1000")
    long concurrencyTargetMs();

    /**
     * Whether requests need a token: {@code on}, {@code off}, or {@code auto}, which means on when there is a file of
     * tokens.
     */
    @WithDefault("auto")
    String auth();

    /** File with the tokens of clients; read again when it changes. */
    Optional<String> authTokensFile();

    /** File with the token that the processes of the cluster send to each other; read again when it changes. */
    Optional<String> authPeerTokenFile();

    /** Whether the log has a line for each request of a client, on both ports. */
    @WithDefault("false")
    boolean accessLog();

    /** Keyspaces in which each change of a key is logged with its caller, separated by commas; {@code *} for all. */
    Optional<List<String>> auditChanges();

    /** Origins whose web pages may use the API, such as {@code https://app.example.com}, separated by commas. */
    Optional<List<String>> corsOrigins();

    /** Directory with {@code tls.crt}, {@code tls.key} and {@code ca.crt}: the API and the peers then use TLS only. */
    Optional<String> tlsDir();
}
