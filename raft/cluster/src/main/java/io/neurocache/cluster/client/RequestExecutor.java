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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the requests of a {@link RaftClient} to a server that can handle them, following
 * redirects to the leader and retrying as needed.
 *
 * <p>A call proceeds in rounds. Each round tries every server at most once, starting with the most
 * recently used server and continuing with the configured endpoints in order. After a redirect, the
 * leader is tried next. The call fails if a round has more than {@link #MAX_HOPS} redirects. If a
 * round fails but at least one server was reachable, another round starts after an exponential
 * backoff. If no server was reachable, the call fails. The timeout applies to the call as a whole.
 *
 * <p>The caller specifies whether a request is safe to send twice. Any other request is retried
 * only when the previous attempt is known to have had no effect.
 */
final class RequestExecutor implements AutoCloseable {
    static final int MAX_HOPS = 5;

    private static final long FIRST_BACKOFF_MILLIS = 50;
    private static final long MAX_BACKOFF_MILLIS = 1_000;

    private final ClientConfig config;
    private @Nullable Connection connection;
    private Endpoint current;

    /** Whether the most recent reply was preceded by an attempt with an unknown outcome. */
    private boolean lastCallMayHaveHappened;

    RequestExecutor(ClientConfig config) {
        this.config = config;
        current = config.endpoints().getFirst();
    }

    /**
     * Sends a request, retrying until it gets a final reply or the timeout expires.
     *
     * @param isRetryable whether the request is safe to send twice, because it is idempotent or has
     *     a {@link io.neurocache.cluster.protocol.WriteId}
     * @return the final reply, which may be an error that cannot be retried
     */
    Reply call(Request request, boolean isRetryable) throws IOException {
        return call(request, isRetryable, config.endpoints());
    }

    private Reply call(Request request, boolean isRetryable, List<Endpoint> endpoints)
            throws IOException {
        Round round =
                new Round(
                        request,
                        isRetryable,
                        endpoints,
                        System.nanoTime() + config.timeout().toNanos());
        long backoffMillis = FIRST_BACKOFF_MILLIS;
        while (true) {
            Reply reply = round.run();
            if (reply != null) {
                lastCallMayHaveHappened = round.mayHaveHappened;
                return reply;
            }
            long left = (round.deadline - System.nanoTime()) / 1_000_000;
            if (!round.reached || left <= backoffMillis) {
                throw round.failure();
            }
            // Randomize half of the backoff, so that clients do not all retry at the same time.
            pause(backoffMillis / 2 + ThreadLocalRandom.current().nextLong(backoffMillis / 2 + 1));
            backoffMillis = Math.min(MAX_BACKOFF_MILLIS, 2 * backoffMillis);
        }
    }

    /**
     * Sends a non-retryable request to the most recently used server. Unlike {@link #call(Request,
     * boolean)}, this method does not move on to other endpoints if that server is busy or
     * unreachable.
     */
    Reply callSameServer(Request request) throws IOException {
        return call(request, false, List.of(current));
    }

    /** Returns an exception for a request that was not sent because its arguments are invalid. */
    RaftClientException invalid(String message) {
        return RaftClientException.of(ErrorCode.INVALID_REQUEST, message, current, false);
    }

    /** Converts an unexpected reply from the last call to an exception. */
    RaftClientException unexpected(Reply reply) {
        return switch (reply) {
            case Reply.Failed(ErrorCode code, String message) ->
                    RaftClientException.of(
                            code,
                            message,
                            current,
                            code.mayHaveHappened() || lastCallMayHaveHappened);
            case Reply.NotLeader(String _, String message) ->
                    RaftClientException.of(ErrorCode.NOT_LEADER, message, current, false);
            default ->
                    new RaftClientException(
                            Reason.PROTOCOL_ERROR,
                            "the node sent an unexpected reply type",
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
            case SocketTimeoutException _ -> "timed out waiting for a reply";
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
        close(); // If the port requires TLS, the server has already closed its end.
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

    /** The state shared by all rounds of a single call. */
    private final class Round {
        private final Request request;
        private final boolean isRetryable;
        private final List<Endpoint> endpoints;
        private final long deadline;
        private final Deque<Endpoint> candidates = new ArrayDeque<>();
        private final Set<Endpoint> visited = new HashSet<>();
        private boolean reached;
        private boolean sent;

        /**
         * The most recent timeout, if any. A timeout suggests that a server may be running but
         * slow.
         */
        private @Nullable IOException timeout;

        /**
         * Whether an earlier attempt may have taken effect, regardless of the outcome of later
         * attempts.
         */
        private boolean mayHaveHappened;

        private @Nullable RaftClientException lastFailure;

        /**
         * The leader that {@link #lastFailure} redirected to, or null if that failure was not a
         * redirect.
         */
        private @Nullable Endpoint namedLeader;

        /** The most recent failure for each server. */
        private final Map<Endpoint, RaftClientException> failures = new HashMap<>();

        /**
         * The error from a server that actually tried to handle the request. It is kept separately
         * so that later redirects do not hide it.
         */
        private @Nullable RaftClientException serverFailure;

        Round(Request request, boolean isRetryable, List<Endpoint> endpoints, long deadline) {
            this.request = request;
            this.isRetryable = isRetryable;
            this.endpoints = endpoints;
            this.deadline = deadline;
        }

        /**
         * Tries each server at most once. Returns the final reply, or null if no server gave one.
         */
        @Nullable Reply run() throws IOException {
            candidates.clear();
            visited.clear();
            candidates.add(current);
            candidates.addAll(endpoints);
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
                // Ignore a redirect to an invalid address, because another server may know the
                // correct one.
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

        /**
         * Returns the deadline for the next attempt. If the request can be retried on another
         * server, the attempt gets only half of the remaining time, in case the server being tried
         * hangs.
         */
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
            // After a timeout, keep the server's earlier error, because the call's deadline may
            // simply have cut this attempt short.
            if (e instanceof SocketTimeoutException) {
                timeout = e;
            } else {
                clearServerFailure(endpoint);
            }
            // Prefer an error that a server returned over a failure to connect to another server,
            // because it is more informative.
            if (lastFailure == null || sent || kind == Reason.UNAUTHORIZED) {
                lastFailure = failure;
                namedLeader = null;
            }
            if ((sent && !isRetryable) || kind == Reason.PROTOCOL_ERROR) {
                throw failure;
            }
        }

        /**
         * Records an error reply as the latest failure, and returns whether it should end the call.
         */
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

        /**
         * Returns an exception that explains why the request failed at the leader. This is more
         * useful to the caller than the redirect to the leader.
         */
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
                        Reason.TIMEOUT, "timed out waiting for a reply", current.toString(), false);
            }
            if (reached || endpoints.size() == 1 || last.reason() == Reason.UNAUTHORIZED) {
                return last;
            }
            String all =
                    endpoints.stream().map(Endpoint::toString).collect(Collectors.joining(", "));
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
