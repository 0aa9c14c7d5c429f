package dev.ashlar.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Log;
import dev.ashlar.client.http.Utf8;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ErrorCode;

/**
 * A candidate in an election. Of all candidates with the same election name, at most one is the leader at a time. The
 * candidate campaigns until it is closed, also after a lost leadership and after any error.
 *
 * <pre>{@code
 * Election election = ashlar.election("{report}leader", podName, Duration.ofSeconds(10));
 * ...
 * election.leadership().ifPresent(term -> ashlar.put("{report}last", report(), WriteOptions.NONE.holding(term)));
 * }</pre>
 *
 * <p>The leader holds the {@linkplain AshlarClient#lock(String, Duration, Duration) lock} with the election's name. A
 * pause of the process can outlast that lock at any moment, so the leader should
 * {@linkplain WriteOptions#holding(HeldLock) fence} its writes. A leader that cannot renew is deposed after two thirds
 * of the TTL, which leaves a third to stop work that no fence protects. This class is thread-safe.
 *
 * @see AshlarClient#election(String, String, Duration, Listener)
 * @since 0.6.0
 */
public final class Election implements AutoCloseable {
    /**
     * Receives the changes of a candidate's leadership. The two methods are called in turn on the election's thread.
     * They should return promptly: start the leader's work on another thread.
     */
    public interface Listener {
        /**
         * Called when the candidate has become the leader. If this method throws, the candidate resigns and campaigns
         * again. The thread is interrupted if the leadership is lost, or the election closed, before this method
         * returns.
         *
         * @param term the lock of this leadership, which the election renews; release it to resign
         */
        void elected(HeldLock term);

        /**
         * Called once after each {@link #elected}, when the leadership is lost or may be, or when the election is
         * closed. In the last case the lock is released when this method returns, or after 15 s. So end the process
         * here only if the lock has a loss cause: during a shutdown, {@code System.exit} blocks. After a loss,
         * {@link HeldLock#left} is the time in which no successor can be elected, and {@code close} does not wait for
         * this method.
         *
         * @param term the lock of the leadership, with the {@linkplain HeldLock#lossCause cause} if it was lost
         */
        void deposed(HeldLock term);
    }

    static final Listener NO_LISTENER = new Listener() {
        @Override
        public void elected(HeldLock term) {}

        @Override
        public void deposed(HeldLock term) {}
    };

    /**
     * Pattern of the suffix in the lock's owner. The owner is the candidate with a random suffix, so that two
     * candidates of one name cannot share a term.
     */
    private static final String SUFFIX = "/[0-9a-f-]{36}$";

    private static final int CANDIDATE_BYTES_MAX = 200;

    /**
     * How long one attempt waits for the lock. This bounds how long {@link #failure} still reports an error after the
     * cluster has recovered.
     */
    private static final Duration WAIT = Duration.ofSeconds(5);

    private final Locks locks;
    private final Supervisor supervisor;
    private final String name;
    private final String candidate;
    private final Duration ttl;
    private final Optional<Duration> renewDeadline;
    private final Listener listener;
    private final AtomicLong failedRenewals = new AtomicLong();
    private volatile HeldLock term;

    /** The hold of the last term, for as long as the cluster may still have it. */
    private Hold previous;

    /**
     * The owner name for the next acquisition. Changes only after a term, so that a retry finds a lock that a request
     * with an unknown outcome has acquired.
     */
    private String owner;

    Election(
            Locks locks,
            Supervisor supervisor,
            String name,
            String candidate,
            Duration ttl,
            Optional<Duration> renewDeadline,
            Listener listener) {
        if (candidate.isEmpty() || Utf8.bytes(candidate).length > CANDIDATE_BYTES_MAX) {
            throw AshlarException.notSent(
                    ErrorCode.INVALID_ARGUMENT,
                    "the name of a candidate has 1 to " + CANDIDATE_BYTES_MAX + " bytes of UTF-8");
        }
        this.locks = locks;
        this.supervisor = supervisor;
        this.name = name;
        this.candidate = candidate;
        this.ttl = ttl;
        this.renewDeadline = renewDeadline;
        this.listener = listener;
        this.owner = newOwner();
        Locks.check(name, owner, ttl);
        renewDeadline.ifPresent(this::checkDeadline);
    }

    private void checkDeadline(Duration deadline) {
        if (deadline.compareTo(Duration.ofMillis(Limits.TTL_MS_MIN)) < 0 || deadline.compareTo(ttl) > 0) {
            throw AshlarException.notSent(
                    ErrorCode.INVALID_ARGUMENT,
                    "the renew deadline must be between 1 s and the TTL of " + ttl + ", not " + deadline);
        }
    }

    private String newOwner() {
        return candidate + "/" + UUID.randomUUID();
    }

    void campaign() throws InterruptedException {
        releasePrevious();
        Optional<HeldLock> won = Optional.empty();
        while (won.isEmpty() && !supervisor.isClosed()) {
            won = locks.acquire(name, owner, Locks.Caller.CANDIDATE, ttl, WAIT);
            if (won.isEmpty()) {
                supervisor.succeeded();
            }
        }
        won.ifPresent(this::lead);
    }

    /**
     * Releases the lock of the previous term. The stores pause TTLs during an outage, so the lock of a lost term would
     * keep all candidates waiting afterwards. The release waits for the end of the TTL, since the leader's work may
     * take that long to stop.
     */
    private void releasePrevious() throws InterruptedException {
        if (previous == null) {
            return;
        }
        if (previous.lossCause().isPresent()) {
            TimeUnit.NANOSECONDS.sleep(previous.left().toNanos());
        }
        try {
            if (previous.release()) {
                supervisor.succeeded();
            }
        } catch (AshlarException failed) {
            if (mayPassLater(failed.status())) {
                throw failed;
            }
        }
        previous = null;
    }

    /**
     * Whether a release that failed with this status is worth retrying. Other errors, such as those of a replaced
     * cluster, must not keep the candidate from campaigning.
     */
    private static boolean mayPassLater(int status) {
        return status == 0 || status == 401 || status == 429 || status >= 500;
    }

    private void lead(HeldLock lock) {
        owner = newOwner();
        previous = lock.hold();
        renewDeadline.ifPresent(lock.hold()::renewDeadline);
        lock.hold().onFailedRenewal(failedRenewals::incrementAndGet);
        supervisor.hold(
                lock.hold(),
                () -> {
                    term = lock;
                    log("leads", lock);
                    listener.elected(lock);
                },
                () -> {
                    term = null;
                    log("no longer leads", lock);
                    listener.deposed(lock);
                });
    }

    private void log(String change, HeldLock lock) {
        Log.get()
                .log(
                        Level.INFO,
                        () -> candidate + " " + change + " " + name + ", fencing token " + lock.fencingToken());
    }

    /**
     * Returns the lock of the current leadership, for fenced writes. This method sends no request.
     *
     * @return the lock, or empty unless this candidate is certainly the leader
     */
    public Optional<HeldLock> leadership() {
        return Optional.ofNullable(term).filter(lock -> lock.hold().isValid());
    }

    /** Returns whether this candidate is certainly the leader at this moment. This method sends no request. */
    public boolean isLeader() {
        return leadership().isPresent();
    }

    /**
     * Reads the name of the current leader from the cluster.
     *
     * @return the name of the candidate that leads, or empty if none does
     * @throws AshlarException if the cluster cannot be read
     */
    public Optional<String> leader() {
        return locks.holder(name).map(holder -> holder.owner().replaceFirst(SUFFIX, ""));
    }

    /** Returns the error that keeps this candidate from campaigning, or empty if it leads or waits for its turn. */
    public Optional<RuntimeException> failure() {
        return supervisor.failure();
    }

    /**
     * Returns how many renewals have failed, or were in flight at a loss, in all terms of this candidate. A renewal
     * counts once with all its retries. This method sends no request.
     *
     * @since 0.7.0
     */
    public long failedRenewals() {
        return failedRenewals.get();
    }

    /**
     * Leaves the election. A leader calls {@link Listener#deposed} and then releases its lock, so that another
     * candidate takes over at once. This method waits up to 15 s for the listener and 5 s for the release, also on an
     * interrupted thread.
     *
     * <p>After a lost leadership it neither waits for the listener nor releases the lock, so that a deposed leader can
     * exit at once.
     */
    @Override
    public void close() {
        supervisor.close();
    }
}
