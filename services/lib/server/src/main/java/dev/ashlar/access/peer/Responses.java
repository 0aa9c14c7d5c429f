package dev.ashlar.access.peer;

import java.util.Map;

import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;

import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.common.cluster.ClusterHeader;

/**
 * Distinguishes the responses of Ashlar processes from those of proxies. If a process dies during a request, a proxy
 * may respond in its place, with any status. That response is not a refusal: the outcome is unknown, as if the
 * connection had broken.
 */
public final class Responses {
    private static final String HEADER_PREFIX = "Ashlar-";

    private Responses() {}

    /**
     * Whether an error response comes from a proxy: it has neither an Ashlar header nor an Ashlar error code in its
     * body. The error responses of every Ashlar release have at least one of the two.
     */
    public static boolean isProxyError(int status, MultiMap headers, Buffer body) {
        return isUnmarkedError(status, headers) && !hasErrorCode(headers, body);
    }

    /**
     * Whether a response is an error without any {@code Ashlar-*} header. Only its body can then show whether it comes
     * from an Ashlar process or from a proxy.
     */
    public static boolean isUnmarkedError(int status, MultiMap headers) {
        return status / 100 != 2 && !isMarked(headers);
    }

    /** Whether a response has any {@code Ashlar-*} header, which shows that Ashlar created it and not a proxy. */
    public static boolean isMarked(MultiMap headers) {
        for (Map.Entry<String, String> header : headers) {
            if (header.getKey().regionMatches(true, 0, HEADER_PREFIX, 0, HEADER_PREFIX.length())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a process of another cluster has refused the request without executing it. A cluster started from copies
     * of this cluster's disks also counts as another cluster.
     */
    public static boolean isOfOtherCluster(MultiMap headers) {
        return ClusterHeader.OTHER.equals(headers.get(ClusterHeader.NAME));
    }

    /**
     * Returns the end of the error message for a peer that {@linkplain #isOfOtherCluster refused a request}, such as
     * " belongs to another cluster". The caller puts the peer's address in front.
     */
    public static String describeOtherCluster(MultiMap headers) {
        return headers.contains(ClusterHeader.SENDER)
                ? " refuses this process, which it knows at another address"
                : " belongs to another cluster";
    }

    /**
     * Whether the Content-Type is {@code application/problem+json}, as in Ashlar's error responses. This alone does not
     * prove that Ashlar sent the response, since some gateways use the same type.
     */
    public static boolean isProblem(MultiMap headers) {
        String type = headers.get(HttpHeaders.CONTENT_TYPE);
        return type != null && type.startsWith(ProblemAnswer.MEDIA_TYPE);
    }

    /** Returns the error message for a request to which a proxy or another program responded instead of the peer. */
    public static String describeProxy(int status) {
        return "a proxy or another program responded with status " + status;
    }

    private static boolean hasErrorCode(MultiMap headers, Buffer body) {
        // A response to HEAD has no body with an error code, so Ashlar's errors are recognized only by their
        // Content-Type, application/problem+json. A proxy's error (outcome unknown) with the same type then passes for
        // Ashlar's refusal (not executed). That is harmless, since HEAD changes nothing.
        String length = headers.get(HttpHeaders.CONTENT_LENGTH);
        boolean isOfHead = body.length() == 0 && length != null && !length.equals("0");
        return isProblem(headers) && (isOfHead || body.toString().contains(ProblemAnswer.TYPE));
    }
}
