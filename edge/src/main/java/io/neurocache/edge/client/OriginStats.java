package io.neurocache.edge.client;

import io.neurocache.base.Histogram;
import io.neurocache.base.Tally;
import io.neurocache.edge.model.exchange.Purpose;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Statistics for one origin address: the results and latencies of calls since the node started, and
 * the current outage, if any. Health checks are not counted as calls. This class is thread-safe.
 */
public final class OriginStats {
    private final Tally<Result> results = new Tally<>(Result.class);

    private final Tally<Purpose> purposes = new Tally<>(Purpose.class);
    private final Histogram latencies = new Histogram();
    private final OriginClock clock = new OriginClock();

    /**
     * The current outages. Each site that uses the address has a separate key, because one site can
     * fail while another works.
     */
    private final Map<Object, Outage> outages = new ConcurrentHashMap<>();

    /**
     * The outcome of a call, which is normally the class of its status code or the kind of {@link
     * OriginFailure}.
     */
    public enum Result {
        SWITCHED("1xx"),
        SUCCESS("2xx"),
        REDIRECT("3xx"),
        CLIENT_ERROR("4xx"),
        SERVER_ERROR("5xx"),
        /** The origin sent its maintenance page, which has status 503 but is not an error. */
        MAINTENANCE("maintenance"),
        CONNECT("connect"),
        TIMEOUT("timeout"),
        RESET("reset"),
        INVALID("invalid"),
        OVERLOADED("overloaded"),
        /**
         * The queue for {@code max-requests} sent the call back or refused it, so the origin never
         * saw it.
         */
        SHED("shed"),
        /** The call was canceled before a response arrived. */
        CANCELED("canceled");

        private final String text;

        Result(String text) {
            this.text = text;
        }

        /** Returns the label that represents this result in metrics. */
        public String text() {
            return text;
        }

        /** Returns whether this result indicates a problem with the origin or with reaching it. */
        public boolean isError() {
            return switch (this) {
                case SWITCHED, SUCCESS, REDIRECT, CLIENT_ERROR, MAINTENANCE, SHED, CANCELED ->
                        false;
                case SERVER_ERROR, CONNECT, TIMEOUT, RESET, INVALID, OVERLOADED -> true;
            };
        }

        /**
         * Returns the result for an HTTP status code. A status of 0 means that no response arrived,
         * and maps to {@link #CANCELED}.
         */
        public static Result of(int status) {
            return switch (status / 100) {
                case 0 -> CANCELED;
                case 1 -> SWITCHED;
                case 2 -> SUCCESS;
                case 3 -> REDIRECT;
                case 4 -> CLIENT_ERROR;
                default -> SERVER_ERROR;
            };
        }

        /** Returns the result under which a failure of the given kind is counted. */
        public static Result of(OriginFailure.Kind failure) {
            return switch (failure) {
                case UNREACHABLE, UNTRUSTED, ABSENT -> CONNECT;
                case TIMEOUT -> TIMEOUT;
                case CLOSED, TRUNCATED -> RESET;
                case MALFORMED -> INVALID;
                case OVERLOADED -> OVERLOADED;
                case CROWDED -> SHED;
            };
        }
    }

    /**
     * An ongoing period in which no call has succeeded.
     *
     * @param sinceMillis the time of the first failure, in milliseconds since the epoch
     * @param reason a description of the first failure
     */
    public record Outage(long sinceMillis, String reason) {}

    public OriginStats() {}

    /** Returns the clock skew detector for this origin. */
    public OriginClock clock() {
        return clock;
    }

    /** Counts a request that has reached the origin, even if it is a retry or a health check. */
    public void sent(Purpose purpose) {
        purposes.count(purpose);
    }

    /** Returns the number of requests with the given purpose that have reached the origin. */
    public long requests(Purpose purpose) {
        return purposes.of(purpose);
    }

    /** Counts a call that ended with the given result. */
    public void ended(Result result) {
        results.count(result);
    }

    /**
     * Records the time, in nanoseconds, from the start of a call to the arrival of its response
     * headers.
     */
    public void responded(long nanos) {
        latencies.record(nanos);
    }

    /**
     * Sets or clears the outage that one site observes at this address.
     *
     * @param use a key that identifies the site's use of the address
     * @param outage the current outage, or null if there is none
     */
    public void setOutage(Object use, @Nullable Outage outage) {
        outages.compute(use, (_, _) -> outage);
    }

    /** Returns the number of calls that ended with the given result. */
    public long calls(Result result) {
        return results.of(result);
    }

    /** Returns the number of calls that have ended. */
    public long calls() {
        return Stream.of(Result.values()).mapToLong(results::of).sum();
    }

    /**
     * Returns the number of calls that received a response or failed. Canceled and shed calls are
     * left out, because they reveal nothing about the origin's health.
     */
    public long completedCalls() {
        return Stream.of(Result.values())
                .filter(result -> result != Result.CANCELED && result != Result.SHED)
                .mapToLong(results::of)
                .sum();
    }

    /** Returns the number of calls that failed. */
    public long errors() {
        return Stream.of(Result.values()).filter(Result::isError).mapToLong(results::of).sum();
    }

    /**
     * Returns a snapshot of the latencies, measured from the start of each call to the arrival of
     * its response headers.
     */
    public Histogram latencies() {
        return latencies.copy();
    }

    /** Returns the longest-running current outage, or null if there is no outage. */
    public @Nullable Outage outage() {
        return outages.values().stream()
                .min(Comparator.comparingLong(Outage::sinceMillis))
                .orElse(null);
    }
}
