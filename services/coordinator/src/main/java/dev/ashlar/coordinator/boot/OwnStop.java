package dev.ashlar.coordinator.boot;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import org.jboss.logging.Logger;

import dev.ashlar.access.Access;
import dev.ashlar.access.HttpAnswer;
import dev.ashlar.access.peer.Responses;
import dev.ashlar.common.cluster.GateAnswer;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.coordinator.group.ClusterGroup;
import dev.ashlar.node.kubernetes.KubernetesApi;
import dev.ashlar.node.kubernetes.OwnStatefulSet;

/**
 * Client of the safe stop: asks the leading coordinator, which may be this one, whether this process may stop. The
 * process stops without permission when:
 *
 * <ol>
 *   <li>its group is not formed, or its engine has failed;
 *   <li>the group has had no leader for {@link #LEADERLESS_MS}: there is no majority to protect;
 *   <li>it led while the whole cluster shut down, and has lost its majority by letting the others stop;
 *   <li>the leader responds with {@code 404}: this coordinator is no longer a member, or the leader's version has no safe
 *       stop;
 *   <li>its StatefulSet {@linkplain OwnStatefulSet#isReplaced was replaced}. Only a pod with a token can tell.
 * </ol>
 *
 * <p>Blocks; used by the thread that stops the process.
 */
@ApplicationScoped
public class OwnStop {
    private static final Logger LOG = Logger.getLogger(OwnStop.class);
    private static final int TIMEOUT_MS = 3_000;
    private static final long LEADERLESS_MS = 60_000;
    private static final long READ_SET_EVERY_MS = 10_000;
    private static final int NOT_FOUND = 404;

    private final CoordinatorNode node;
    private final StopQuestions stops;
    private final ObjectMapper json;
    private final Access access;
    private final HttpClient http;
    private final OwnStatefulSet set;
    private long readSetAtNanos = System.nanoTime();
    private long ledNanos = System.nanoTime();

    @Inject
    OwnStop(CoordinatorNode node, StopQuestions stops, Vertx vertx, ObjectMapper json, Access access) {
        this.node = node;
        this.stops = stops;
        this.json = json;
        this.access = access;
        this.set = new OwnStatefulSet(vertx, json, System.getenv(), KubernetesApi.account(System.getenv()));
        this.http = access.client(
                vertx, new HttpClientOptions().setConnectTimeout(TIMEOUT_MS).setMaxPoolSize(1));
    }

    /** Whether this process may stop now. */
    public GateAnswer ask() throws InterruptedException {
        GateAnswer answer = askLeader();
        return !answer.reasons().isEmpty() && isReplaced() ? GateAnswer.of(List.of()) : answer;
    }

    private boolean isReplaced() throws InterruptedException {
        if (System.nanoTime() - readSetAtNanos < 0) {
            return false;
        }
        boolean isReplaced = set.isReplaced(node.name().replaceFirst("-\\d+$", ""));
        readSetAtNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(READ_SET_EVERY_MS);
        return isReplaced;
    }

    private GateAnswer askLeader() throws InterruptedException {
        Optional<CoordinatorNode.Running> running = node.running();
        if (running.isEmpty() || node.exitCode() != 0 || isBroken(running.get().group())) {
            return GateAnswer.of(List.of());
        }
        boolean leads = running.get().group().leads();
        Optional<String> leader = running.get().group().leader();
        if (!leads && leader.isEmpty()) {
            boolean lasts = System.nanoTime() - ledNanos >= TimeUnit.MILLISECONDS.toNanos(LEADERLESS_MS);
            return GateAnswer.of(
                    lasts || running.get().control().sawShutdown() || isPermittedByAnyMember()
                            ? List.of()
                            : List.of("the coordinators have no leader"));
        }
        ledNanos = System.nanoTime();
        try {
            return leads
                    ? stops.coordinator(node.name(), true).toCompletableFuture().get(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    : ask(node.httpAddress(leader.get()));
        } catch (ExecutionException failed) {
            return GateAnswer.of(List.of(String.valueOf(failed.getCause().getMessage())));
        } catch (ApiException | IOException | TimeoutException failed) {
            return GateAnswer.of(List.of("cannot ask the leading coordinator: " + failed.getMessage()));
        }
    }

    /** A removed member hears from no leader, so it asks all members that respond. Only the leader gives a permission. */
    private boolean isPermittedByAnyMember() throws InterruptedException {
        for (String member : node.members()) {
            try {
                if (node.heard(member).filter(heard -> !heard.missed()).isPresent()
                        && ask(node.httpAddress(member)).reasons().isEmpty()) {
                    return true;
                }
            } catch (ExecutionException | IOException | TimeoutException notLeading) {
                LOG.debugf("%s gives no permission to stop: %s", member, notLeading.getMessage());
            }
        }
        return false;
    }

    private static boolean isBroken(ClusterGroup group) {
        return !group.fault().isEmpty() || !group.pulse().isAlive();
    }

    private GateAnswer ask(String leader)
            throws ExecutionException, InterruptedException, IOException, TimeoutException {
        RequestOptions options = new RequestOptions()
                .setMethod(HttpMethod.POST)
                .setAbsoluteURI("http://" + leader + "/internal/v1/coordinators/" + node.name() + "/stop")
                .setTimeout(TIMEOUT_MS);
        HttpAnswer answer = access.exchange(http, options, Buffer.buffer())
                .toCompletionStage()
                .toCompletableFuture()
                .get(2 * TIMEOUT_MS, TimeUnit.MILLISECONDS);
        if (answer.isProxyError()) {
            throw new IOException(Responses.describeProxy(answer.status()));
        }
        if (answer.status() == NOT_FOUND) {
            return GateAnswer.of(List.of());
        }
        if (answer.status() != 200) {
            throw new IOException("the leading coordinator responded with " + answer.status());
        }
        return json.readValue(answer.body().getBytes(), GateAnswer.class);
    }
}
