package io.neurocache.cluster.server;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.HardState;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.Frames;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Sends this server's own requests to the current leader over the existing peer connections.
 *
 * <p>Until its deadline passes, a retryable request is resent whenever the leader changes, the
 * recipient replies that it is not the leader, or no reply arrives within the retry interval.
 */
final class LeaderRequests {
    private static final int MAX_CALLS = 4096;

    /**
     * The number of bytes in flight at which new requests are rejected. The leader and its
     * followers can apply about this much data within one retry interval. With a higher limit,
     * retries would pile up and prevent the original attempts from ever completing.
     */
    private static final long MAX_BYTES = 2 << 20;

    /** The time after which a request without a reply is resent, in case its frame was lost. */
    private static final long RETRY_NANOS = 2_000_000_000L;

    private static final Reply.Failed TOO_MANY =
            new Reply.Failed(ErrorCode.OVERLOADED, "too many requests to the leader are in flight");

    private static final Reply.Failed TIMED_OUT =
            new Reply.Failed(ErrorCode.TIMEOUT, "the leader did not reply in time");

    private static final Reply.Failed NO_LEADER =
            new Reply.Failed(ErrorCode.NO_LEADER, "no leader is known");

    private final Transport transport;
    private final Map<Long, Call> inFlight = new LinkedHashMap<>();
    private long bytesInFlight;
    private long nextId;

    /**
     * The presumed leader, to which non-retryable requests are sent while the actual leader is
     * unknown.
     */
    private int guess = HardState.NONE;

    /** Locates the leader and delivers requests to it. */
    interface Transport {
        /** Returns the known leader, or {@link HardState#NONE}. */
        int leader();

        /**
         * Returns whether this server is the leader, in which case requests stay in this process.
         */
        default boolean isLocal() {
            return false;
        }

        /**
         * Sends a request to the given server. Returns false if the server is currently
         * unreachable.
         */
        boolean send(int leader, Request request, ByteString command);
    }

    /** A request that is waiting for the leader's reply. */
    private static final class Call {
        private final Request request;
        private final ByteString command;
        private final Consumer<Reply> callback;
        private final long deadlineNanos;
        private final boolean isRetryable;
        private int sentTo = HardState.NONE;
        private long sentNanos;

        /**
         * The number of times that the request has been sent. Any of these attempts may have taken
         * effect or may still do so.
         */
        private int attempts;

        Call(
                Request request,
                ByteString command,
                Consumer<Reply> callback,
                long deadlineNanos,
                boolean isRetryable) {
            this.request = request;
            this.command = command;
            this.callback = callback;
            this.deadlineNanos = deadlineNanos;
            this.isRetryable = isRetryable;
        }

        boolean isRetryDue(long nowNanos) {
            return isRetryable && (sentTo == HardState.NONE || nowNanos - sentNanos >= RETRY_NANOS);
        }
    }

    /**
     * Creates a sender whose first request ID is derived from the clock, because replies to
     * requests from before a restart may still arrive. The new IDs are higher than the old IDs,
     * since a process sends fewer than one request per nanosecond. The first ID is limited to 52
     * bits because many JSON parsers read numbers as doubles.
     */
    LeaderRequests(Transport transport, long nowNanos) {
        this.transport = transport;
        this.nextId = nowNanos & ((1L << 52) - 1);
    }

    /**
     * Sends a request to the leader, and retries it as needed if it is retryable. The callback runs
     * exactly once.
     */
    void send(
            LongFunction<Request> request,
            boolean isRetryable,
            long deadlineNanos,
            long nowNanos,
            Consumer<Reply> callback) {
        Request withId;
        try {
            withId = request.apply(nextId++);
        } catch (IllegalArgumentException e) {
            // Report an invalid request instead of throwing, because the content comes from a
            // client and may exceed a limit.
            callback.accept(
                    new Reply.Failed(ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage())));
            return;
        }
        // Lease requests are exempt from the limits. Purges must not crowd out the lease renewals
        // that those same purges are waiting for. The exemption is safe because only a few renewals
        // are ever in flight.
        boolean isForLease =
                withId instanceof LeaseRequest.Register || withId instanceof LeaseRequest.Renew;
        if (!isForLease && (inFlight.size() >= MAX_CALLS || bytesInFlight >= MAX_BYTES)) {
            callback.accept(TOO_MANY);
            return;
        }
        Call call =
                new Call(
                        withId,
                        encode(withId, isRetryable),
                        callback,
                        deadlineNanos,
                        isRetryable && !addsHits(withId));
        if (call.command.length() > Frames.MAX_COMMAND_BYTES) {
            callback.accept(new Reply.Failed(ErrorCode.TOO_LARGE, "the request is too large"));
            return;
        }
        inFlight.put(withId.id(), call);
        bytesInFlight += call.command.length();
        send(call, nowNanos);
        if (call.sentTo == HardState.NONE && !call.isRetryable) {
            end(call, NO_LEADER);
        }
    }

    /**
     * Encodes a request. Returns an empty string for the leader's own lease renewal, which is
     * neither forwarded nor written to the log.
     */
    private ByteString encode(Request request, boolean isRetryable) {
        boolean isOwnRenewal =
                request instanceof LeaseRequest.Renew && !isRetryable && transport.isLocal();
        return isOwnRenewal ? ByteString.EMPTY : request.encoded();
    }

    /**
     * Returns whether a request increases hit counts in the catalog. Such a request is sent only
     * once, because the leader would count the hits of each attempt that reaches it.
     */
    private static boolean addsHits(Request request) {
        return request instanceof EdgeRequest.Place report
                && report.placed().stream().anyMatch(object -> object.hits() > 0);
    }

    /**
     * Picks the next voter in turn as the presumed leader, for use while the actual leader is
     * unknown.
     */
    void guessLeader(SortedSet<Integer> voters) {
        SortedSet<Integer> later = voters.tailSet(guess + 1);
        guess = voters.isEmpty() ? HardState.NONE : (later.isEmpty() ? voters : later).first();
    }

    private void send(Call call, long nowNanos) {
        int known = transport.leader();
        int leader = known == HardState.NONE && !call.isRetryable ? guess : known;
        call.sentNanos = nowNanos;
        call.sentTo = leader;
        if (leader != HardState.NONE && transport.send(leader, call.request, call.command)) {
            call.attempts++;
        } else {
            call.sentTo = HardState.NONE;
        }
    }

    private void end(Call call, Reply reply) {
        // A request that was sent twice may get two replies. Only the first one counts.
        if (inFlight.remove(call.request.id(), call)) {
            bytesInFlight -= call.command.length();
            call.callback.accept(reply);
        }
    }

    void handleReply(ReplyFrame frame) {
        Call call = inFlight.get(frame.id());
        if (call == null) {
            return;
        }
        if (call.isRetryable && shouldRetry(call.request, frame.reply())) {
            call.sentTo = HardState.NONE;
        } else if (call.attempts > 1
                && frame.reply() instanceof Reply.Failed(ErrorCode code, String message)
                && (code == ErrorCode.OVERLOADED || call.request instanceof EdgeRequest)) {
            // Report a timeout because the outcome is unknown. This attempt was rejected, but
            // another attempt may have been committed.
            end(call, new Reply.Failed(ErrorCode.TIMEOUT, message));
        } else {
            end(call, frame.reply());
        }
    }

    /**
     * Returns whether a reply calls for another attempt. A member removal is also retried if the
     * leader is busy, because the removal has to wait for any other membership change to finish.
     */
    private static boolean shouldRetry(Request request, Reply reply) {
        boolean isRemoval = request instanceof MemberRequest.RemoveMember;
        return reply instanceof Reply.NotLeader
                || reply.hasCode(ErrorCode.NO_LEADER)
                || reply.hasCode(ErrorCode.TIMEOUT)
                || (isRemoval && reply.hasCode(ErrorCode.OVERLOADED));
    }

    /** Sends retryable requests to the new leader, if there is one. */
    void leaderChanged(long nowNanos) {
        if (transport.leader() == HardState.NONE) {
            return;
        }
        for (Call call : List.copyOf(inFlight.values())) {
            if (call.isRetryable && call.sentTo != transport.leader()) {
                send(call, nowNanos);
            }
        }
    }

    /**
     * Resends the requests that are due for a retry, and fails the requests whose deadline has
     * passed.
     */
    void tick(long nowNanos) {
        for (Call call : List.copyOf(inFlight.values())) {
            if (call.deadlineNanos - nowNanos <= 0) {
                end(call, call.attempts > 0 ? TIMED_OUT : NO_LEADER);
            } else if (call.isRetryDue(nowNanos)) {
                send(call, nowNanos);
            }
        }
    }

    /** Fails all outstanding requests when the server shuts down. */
    void close() {
        List.copyOf(inFlight.values()).forEach(call -> end(call, TIMED_OUT));
    }
}
