package io.neurocache.edge.model.insight;

import io.neurocache.base.Histogram;
import io.neurocache.edge.model.exchange.Outcome;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The numbers of one route: requests by outcome and status, body bytes by outcome, and a histogram
 * of the durations. Only one thread may count; any thread may read.
 */
public final class RouteTraffic {
    /** Statuses by their first digit; 0 for requests whose client left before the response. */
    public static final int STATUS_CLASSES = 6;

    /** Each outcome has a row: its requests by status, then its bytes. */
    private static final int ROW = STATUS_CLASSES + 1;

    private final AtomicLongArray numbers = new AtomicLongArray(Outcome.values().length * ROW);
    private final Histogram durations = new Histogram(0);

    RouteTraffic() {}

    public static RouteTraffic sum(Collection<RouteTraffic> routes) {
        RouteTraffic sum = new RouteTraffic();
        routes.forEach(sum::add);
        return sum;
    }

    @SuppressWarnings("EnumOrdinal") // The arrays are never stored.
    static int index(Outcome outcome) {
        return outcome.ordinal();
    }

    void count(Outcome outcome, int status, long bytes, long nanos) {
        add(index(outcome) * ROW + (status < 100 || status > 599 ? 0 : status / 100), 1);
        add(index(outcome) * ROW + STATUS_CLASSES, bytes);
        durations.record(nanos);
    }

    private void add(int index, long number) {
        numbers.setOpaque(index, numbers.getPlain(index) + number);
    }

    /** Adds the numbers of another thread to these. */
    void add(RouteTraffic other) {
        for (int i = 0; i < numbers.length(); i++) {
            add(i, other.numbers.getOpaque(i));
        }
        durations.add(other.durations);
    }

    /** Returns the requests with these outcomes and a status whose first digit is given. */
    public long requests(List<Outcome> outcomes, int statusClass) {
        return cells(outcomes, statusClass, statusClass + 1);
    }

    public long requests(List<Outcome> outcomes) {
        return cells(outcomes, 0, STATUS_CLASSES);
    }

    /** Returns the body bytes sent with these outcomes. */
    public long bytes(List<Outcome> outcomes) {
        return cells(outcomes, STATUS_CLASSES, ROW);
    }

    private long cells(List<Outcome> outcomes, int fromColumn, int toColumn) {
        long sum = 0;
        for (Outcome outcome : outcomes) {
            for (int column = fromColumn; column < toColumn; column++) {
                sum += numbers.getOpaque(index(outcome) * ROW + column);
            }
        }
        return sum;
    }

    /** Returns the times from the head of a request to the last byte of its response. */
    public Histogram durations() {
        return durations.copy();
    }
}
