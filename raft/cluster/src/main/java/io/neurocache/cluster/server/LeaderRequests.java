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
 * <p>Retryable requests are sent again until their deadline: when the leader changes, when a server
 * replies that it does not lead, and when no reply arrives for a while.
 */
final class LeaderRequests {
    private static final int MAX_CALLS = 4096;

    /**
     * Stop accepting requests at this many bytes in flight. It is as much as a leader and all its
     * followers can apply within a retry interval. With more, retries would keep the first attempts
     * from ever getting a reply.
     */
    private static final long MAX_BYTES = 2 << 20;

    /** Requests without a reply are sent again after this time, as the frame may be lost. */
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

    /** Gets the requests that are not retryable while no leader is known. */
    private int guess = HardState.NONE;

    interface Transport {
        /** Returns the known leader, or {@link HardState#NONE}. */
        int leader();

        /** Sends a request; false if that server cannot be reached now. */
        boolean send(int leader, Request request, ByteString command);
    }

    private static final class Call {
        private final Request request;
        private final ByteString command;
        private final Consumer<Reply> callback;
        private final long deadlineNanos;
        private final boolean isRetryable;
        private int sentTo = HardState.NONE;
        private long sentNanos;

        /** How often a server received the request, and may have carried it out or still may. */
        private int attempts;

        Call(Request request, Consumer<Reply> callback, long deadlineNanos, boolean isRetryable) {
            this.request = request;
            this.command = request.encoded();
            this.callback = callback;
            this.deadlineNanos = deadlineNanos;
            this.isRetryable = isRetryable;
        }

        boolean isRetryDue(long nowNanos) {
            return isRetryable && (sentTo == HardState.NONE || nowNanos - sentNanos >= RETRY_NANOS);
        }
    }

    /**
     * Starts with an id above those of earlier processes, whose replies may still arrive. They made
     * less than one request per nanosecond. It has 52 bits, as many JSON parsers read doubles.
     */
    LeaderRequests(Transport transport, long nowNanos) {
        this.transport = transport;
        this.nextId = nowNanos & ((1L << 52) - 1);
    }

    /** Sends a request, with retries if it is retryable. The callback runs exactly once. */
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
            // The content comes from clients and is over a limit.
            callback.accept(
                    new Reply.Failed(ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage())));
            return;
        }
        // Purges wait for the renewals, of which few are in flight, so they must not crowd them
        // out.
        boolean isForLease =
                withId instanceof LeaseRequest.Register || withId instanceof LeaseRequest.Renew;
        if (!isForLease && (inFlight.size() >= MAX_CALLS || bytesInFlight >= MAX_BYTES)) {
            callback.accept(TOO_MANY);
            return;
        }
        Call call = new Call(withId, callback, deadlineNanos, isRetryable);
        if (call.command.length() > Frames.MAX_COMMAND_BYTES) {
            callback.accept(new Reply.Failed(ErrorCode.TOO_LARGE, "the request is too large"));
            return;
        }
        inFlight.put(withId.id(), call);
        bytesInFlight += call.command.length();
        send(call, nowNanos);
        if (call.sentTo == HardState.NONE && !isRetryable) {
            end(call, NO_LEADER);
        }
    }

    /** Takes the next of the voters for the leader, while none is known. */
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
            // This attempt was refused, but another one may be committed.
            end(call, new Reply.Failed(ErrorCode.TIMEOUT, message));
        } else {
            end(call, frame.reply());
        }
    }

    /** A removal waits for other changes of the members, such as the leader's own. */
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

    /** Sends due retries, and ends requests whose deadline has passed. */
    void tick(long nowNanos) {
        for (Call call : List.copyOf(inFlight.values())) {
            if (call.deadlineNanos - nowNanos <= 0) {
                end(call, call.attempts > 0 ? TIMED_OUT : NO_LEADER);
            } else if (call.isRetryDue(nowNanos)) {
                send(call, nowNanos);
            }
        }
    }

    /** Ends all requests because the server stops. */
    void close() {
        List.copyOf(inFlight.values()).forEach(call -> end(call, TIMED_OUT));
    }
}
