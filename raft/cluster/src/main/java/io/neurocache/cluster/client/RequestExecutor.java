package io.neurocache.cluster.client;

import io.neurocache.cluster.client.RaftClientException.Reason;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.raft.auth.AuthException;
import io.neurocache.raft.auth.ClusterTls;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.WireException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * Finds a server that can serve a request: follows redirects to the leader and retries.
 *
 * <p>A call consists of rounds. In a round, each server is tried at most once: first the one that
 * was used last, then the endpoints in order. A redirect moves the leader to the front; more than
 * {@link #MAX_HOPS} redirects end the call. If a round fails but at least one server responded, the
 * next round follows after an exponentially growing pause. If no server could be reached, the call
 * ends. The timeout applies to the whole call.
 *
 * <p>The caller decides whether a request may be sent twice. If not, it is retried only after
 * replies that say that nothing was done.
 */
final class RequestExecutor implements AutoCloseable {
    static final int MAX_HOPS = 5;

    private static final long FIRST_PAUSE_MILLIS = 50;
    private static final long MAX_PAUSE_MILLIS = 1_000;

    private final ClientConfig config;
    private @Nullable Connection connection;
    private Endpoint current;

    RequestExecutor(ClientConfig config) {
        this.config = config;
        current = config.endpoints().getFirst();
    }

    /**
     * Sends a request until there is a reply.
     *
     * @param isRetryable whether the request may be sent twice, because it is idempotent or has a
     *     {@link io.neurocache.cluster.protocol.WriteId}
     * @return the reply; errors are returned only if they concern the request itself
     */
    Reply call(Request request, boolean isRetryable) throws IOException {
        Round round =
                new Round(request, isRetryable, System.nanoTime() + config.timeout().toNanos());
        long pauseMillis = FIRST_PAUSE_MILLIS;
        while (true) {
            Reply reply = round.run();
            if (reply != null) {
                return reply;
            }
            long left = (round.deadline - System.nanoTime()) / 1_000_000;
            if (!round.reached || left <= pauseMillis) {
                throw round.failure();
            }
            // Half of the pause is random, so that many clients do not retry at the same time.
            pause(pauseMillis / 2 + ThreadLocalRandom.current().nextLong(pauseMillis / 2 + 1));
            pauseMillis = Math.min(MAX_PAUSE_MILLIS, 2 * pauseMillis);
        }
    }

    /** Converts a reply that the caller did not expect to an exception. */
    RaftClientException unexpected(Reply reply) {
        return switch (reply) {
            case Reply.Failed(ErrorCode code, String message) ->
                    RaftClientException.of(code, message, current, code.mayHaveHappened());
            case Reply.NotLeader(String _, String message) ->
                    RaftClientException.of(ErrorCode.NOT_LEADER, message, current, false);
            default ->
                    new RaftClientException(
                            Reason.PROTOCOL_ERROR,
                            "the reply does not match the request",
                            current.toString(),
                            true);
        };
    }

    static String describe(IOException e) {
        return switch (e) {
            case AuthException _, UnknownHostException _, Relay.NotSentException _ ->
                    String.valueOf(e.getMessage());
            case ConnectException _ -> "connection refused";
            case NoRouteToHostException _ -> "no route to host";
            case SocketTimeoutException _ -> "no reply in time";
            case SSLHandshakeException _ ->
                    ClusterTls.distrust(e).orElse("TLS handshake failed: " + e.getMessage());
            case WireException _ -> "the server does not speak the NeuroCache protocol";
            default -> "connection failed: " + e.getMessage();
        };
    }

    private static void pause(long millis) throws IOException {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new ClosedByInterruptException();
        }
    }

    private Reply exchange(Endpoint endpoint, Request request, long deadline, Round round)
            throws IOException {
        Relay relay = config.relay();
        if (relay != null) {
            return relay(relay, endpoint, deadline, round);
        }
        Connection open = connection;
        if (open == null || !open.isOpen() || !endpoint.equals(current)) {
            close();
            current = endpoint;
            open = Connection.open(endpoint, config.security(), deadline);
            connection = open;
        }
        round.reached = true;
        round.sent = true;
        Reply reply = open.exchange(request, deadline);
        Relay fallback = config.fallback();
        if (fallback == null || !reply.hasCode(ErrorCode.UNAUTHORIZED)) {
            return reply;
        }
        close(); // A port that requires TLS has closed the connection.
        return relay(fallback, endpoint, deadline, round);
    }

    private Reply relay(Relay relay, Endpoint endpoint, long deadline, Round round)
            throws IOException {
        current = endpoint;
        round.sent = true;
        try {
            Duration left = Duration.ofNanos(deadline - System.nanoTime());
            return relay.exchange(endpoint, round.request, left);
        } catch (Relay.NotSentException e) {
            round.sent = false;
            throw e;
        } finally {
            round.reached |= round.sent;
        }
    }

    @Override
    public void close() throws IOException {
        Connection open = connection;
        connection = null;
        if (open != null) {
            open.close();
        }
    }

    /** The state of a call; all its rounds share this object. */
    private final class Round {
        private final Request request;
        private final boolean isRetryable;
        private final long deadline;
        private final Deque<Endpoint> candidates = new ArrayDeque<>();
        private final Set<Endpoint> visited = new HashSet<>();
        private boolean reached;
        private boolean sent;

        /** The last timeout, which shows that a server may be running. */
        private @Nullable IOException timeout;

        /** Whether an earlier attempt may have been carried out, whatever later replies say. */
        private boolean mayHaveHappened;

        private @Nullable RaftClientException lastFailure;

        /** The server that {@link #lastFailure} redirects to; null if that is no redirect. */
        private @Nullable Endpoint namedLeader;

        /** What went wrong in the last attempt with each server. */
        private final Map<Endpoint, RaftClientException> failures = new HashMap<>();

        /** The error of a server that tried to serve the request. Redirects must not hide it. */
        private @Nullable RaftClientException serverFailure;

        Round(Request request, boolean isRetryable, long deadline) {
            this.request = request;
            this.isRetryable = isRetryable;
            this.deadline = deadline;
        }

        /** Tries each server at most once; returns null if none gave a final reply. */
        @Nullable Reply run() throws IOException {
            candidates.clear();
            visited.clear();
            candidates.add(current);
            candidates.addAll(config.endpoints());
            int hops = 0;
            while (!candidates.isEmpty() && System.nanoTime() < deadline) {
                Endpoint endpoint = candidates.removeFirst();
                if (!visited.add(endpoint)) {
                    continue;
                }
                Reply reply = tryEndpoint(endpoint);
                if (reply instanceof Reply.NotLeader(String leader, String message)) {
                    clearServerFailure(endpoint);
                    lastFailure =
                            RaftClientException.of(
                                    ErrorCode.NOT_LEADER, message, endpoint, mayHaveHappened);
                    failures.put(endpoint, lastFailure);
                    hops = followRedirect(leader, hops);
                } else if (reply instanceof Reply.Failed failed
                        ? isFinal(endpoint, failed)
                        : reply != null) {
                    return reply;
                }
            }
            return null;
        }

        private int followRedirect(String leader, int hops) throws RaftClientException {
            if (hops == MAX_HOPS) {
                throw new RaftClientException(
                        Reason.NO_LEADER,
                        "no leader found after " + MAX_HOPS + " redirects",
                        current.toString(),
                        mayHaveHappened);
            }
            try {
                namedLeader = Endpoint.parse(leader);
                candidates.addFirst(namedLeader);
            } catch (IllegalArgumentException _) {
                // The server does not know a valid address. Others may.
                return hops;
            }
            return hops + 1;
        }

        private @Nullable Reply tryEndpoint(Endpoint endpoint) throws IOException {
            sent = false;
            try {
                return exchange(endpoint, request, attemptDeadline(), this);
            } catch (ClosedByInterruptException e) {
                close();
                throw e;
            } catch (IOException e) {
                close();
                failed(endpoint, e);
                return null;
            }
        }

        /** Returns half of the remaining time if other servers are left, as this one may hang. */
        private long attemptDeadline() {
            long now = System.nanoTime();
            boolean others = candidates.stream().anyMatch(other -> !visited.contains(other));
            return isRetryable && others ? now + (deadline - now) / 2 : deadline;
        }

        private void failed(Endpoint endpoint, IOException e) throws RaftClientException {
            // A server that rejects the handshake has not read the request.
            mayHaveHappened |=
                    sent
                            && !(request instanceof Request.Read)
                            && !(e instanceof SSLHandshakeException);
            Reason kind =
                    switch (e) {
                        case Relay.NotSentException notSent -> notSent.reason;
                        case WireException _ -> Reason.PROTOCOL_ERROR;
                        case AuthException _, SSLHandshakeException _ -> Reason.UNAUTHORIZED;
                        case SocketTimeoutException _ when sent -> Reason.TIMEOUT;
                        default -> Reason.UNREACHABLE;
                    };
            RaftClientException failure =
                    new RaftClientException(
                            kind, describe(e), endpoint.toString(), mayHaveHappened);
            failure.initCause(e);
            failures.put(endpoint, failure);
            // The deadline of the call may cut the last attempt short.
            if (e instanceof SocketTimeoutException) {
                timeout = e;
            } else {
                clearServerFailure(endpoint);
            }
            // An error from a server is more useful than a failed connection to another one.
            if (lastFailure == null || sent || kind == Reason.UNAUTHORIZED) {
                lastFailure = failure;
                namedLeader = null;
            }
            if ((sent && !isRetryable) || kind == Reason.PROTOCOL_ERROR) {
                throw failure;
            }
        }

        /** Returns whether an error is final; otherwise stores it as the last failure. */
        private boolean isFinal(Endpoint endpoint, Reply.Failed failed) {
            ErrorCode code = failed.code();
            boolean isBusy = code == ErrorCode.NO_LEADER || code == ErrorCode.OVERLOADED;
            mayHaveHappened |= code.mayHaveHappened() && !(request instanceof Request.Read);
            lastFailure = RaftClientException.of(code, failed.message(), endpoint, mayHaveHappened);
            failures.put(endpoint, lastFailure);
            namedLeader = null;
            if (code == ErrorCode.NO_LEADER) {
                clearServerFailure(endpoint);
            } else {
                serverFailure = lastFailure;
            }
            return !isBusy && !(isRetryable && code.mayHaveHappened());
        }

        private void clearServerFailure(Endpoint endpoint) {
            if (serverFailure != null && serverFailure.endpoint().equals(endpoint.toString())) {
                serverFailure = null;
            }
        }

        /** Returns why a redirect did not help. The redirect itself is not what went wrong. */
        private RaftClientException failureOf(Endpoint leader) {
            RaftClientException failure = failures.get(leader);
            Reason reason;
            String message;
            if (failure == null || failure.getCause() instanceof SocketTimeoutException) {
                reason = Reason.TIMEOUT;
                message = "the leader did not reply in time";
            } else if (failure.reason() == Reason.UNREACHABLE) {
                reason = Reason.NO_LEADER;
                message = "cannot reach the leader: " + failure.getMessage();
            } else {
                reason = failure.reason();
                message = failure.getMessage();
            }
            return new RaftClientException(reason, message, leader.toString(), mayHaveHappened);
        }

        RaftClientException failure() {
            RaftClientException cause = serverFailure;
            if (cause != null) {
                return new RaftClientException(
                        cause.reason(), cause.getMessage(), cause.endpoint(), mayHaveHappened);
            }
            RaftClientException last = namedLeader == null ? lastFailure : failureOf(namedLeader);
            if (last == null) {
                return new RaftClientException(
                        Reason.TIMEOUT, "no reply in time", current.toString(), false);
            }
            if (reached || config.endpoints().size() == 1 || last.reason() == Reason.UNAUTHORIZED) {
                return last;
            }
            String all =
                    config.endpoints().stream()
                            .map(Endpoint::toString)
                            .collect(Collectors.joining(", "));
            RaftClientException none =
                    new RaftClientException(
                            Reason.UNREACHABLE,
                            "cannot connect to any endpoint" + (timeout == null ? "" : " in time"),
                            all,
                            false);
            none.initCause(timeout == null ? last : timeout);
            return none;
        }
    }
}
