package io.neurocache.edge.client;

import io.neurocache.base.Histogram;
import io.neurocache.base.Tally;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The calls to one address of an origin since the start, without health checks, and its current
 * outage. Safe from any thread.
 */
public final class OriginStats {
    private final Tally<Result> results = new Tally<>(Result.class);

    private final Histogram latencies = new Histogram();
    private final OriginClock clock = new OriginClock();

    /** By the site's use of the address that has failed. */
    private final Map<Object, Outage> outages = new ConcurrentHashMap<>();

    /** How a call ended: with a class of status, or in an {@link OriginFailure}. */
    public enum Result {
        SWITCHED("1xx"),
        SUCCESS("2xx"),
        REDIRECT("3xx"),
        CLIENT_ERROR("4xx"),
        SERVER_ERROR("5xx"),
        CONNECT("connect"),
        TIMEOUT("timeout"),
        RESET("reset"),
        INVALID("invalid"),
        OVERLOADED("overloaded"),
        /** No longer needed before there was a response. */
        CANCELED("canceled");

        private final String text;

        Result(String text) {
            this.text = text;
        }

        /** Returns the name in metrics. */
        public String text() {
            return text;
        }

        /** Returns whether the origin, or the way to it, failed. */
        public boolean isError() {
            return switch (this) {
                case SWITCHED, SUCCESS, REDIRECT, CLIENT_ERROR, CANCELED -> false;
                case SERVER_ERROR, CONNECT, TIMEOUT, RESET, INVALID, OVERLOADED -> true;
            };
        }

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

        public static Result of(OriginFailure.Kind failure) {
            return switch (failure) {
                case UNREACHABLE, UNTRUSTED, ABSENT -> CONNECT;
                case TIMEOUT -> TIMEOUT;
                case CLOSED, TRUNCATED -> RESET;
                case MALFORMED -> INVALID;
                case OVERLOADED -> OVERLOADED;
            };
        }
    }

    /**
     * A time in which no call succeeded.
     *
     * @param sinceMillis when the first one failed, since 1970
     * @param reason how it failed
     */
    public record Outage(long sinceMillis, String reason) {}

    public OriginStats() {}

    /** Returns what the responses have revealed about the origin's clock. */
    public OriginClock clock() {
        return clock;
    }

    public void ended(Result result) {
        results.count(result);
    }

    /** A response head arrived this long after the call started. */
    public void responded(long nanos) {
        latencies.record(nanos);
    }

    /** Records that one use of the address fails, or with null that it does not. */
    public void setOutage(Object use, @Nullable Outage outage) {
        outages.compute(use, (_, _) -> outage);
    }

    public long calls(Result result) {
        return results.of(result);
    }

    /** Returns the number of calls that have ended. */
    public long calls() {
        return Stream.of(Result.values()).mapToLong(results::of).sum();
    }

    /** Returns the number of calls that failed. */
    public long errors() {
        return Stream.of(Result.values()).filter(Result::isError).mapToLong(results::of).sum();
    }

    /** Returns the times from the start of a call to its response head. */
    public Histogram latencies() {
        return latencies.copy();
    }

    /** Returns the oldest outage, or null. */
    public @Nullable Outage outage() {
        return outages.values().stream()
                .min(Comparator.comparingLong(Outage::sinceMillis))
                .orElse(null);
    }
}
