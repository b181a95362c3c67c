package io.neurocache.edge.client;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpDate;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/** Compares the Date headers of one origin with this node's wall clock. Safe from any thread. */
public final class OriginClock {

    /** A smaller difference between the two clocks is not reported. */
    public static final Duration TOLERANCE = Duration.ofSeconds(30);

    /** One wrong Date proves nothing, because an application may have cached it with a page. */
    private static final int MIN_RESPONSES = 3;

    private final AtomicInteger wrongInARow = new AtomicInteger();

    OriginClock() {}

    /**
     * Examines a response. One that has an Age comes from a cache, and says nothing about the
     * clock.
     *
     * @param sentMillis when the request was sent, by the wall clock
     * @param receivedMillis when the response arrived, by the wall clock
     */
    public void observe(Fields response, long sentMillis, long receivedMillis) {
        long date = HttpDate.parse(response, "Date", receivedMillis);
        String age = response.first("Age");
        if (date == HttpDate.INVALID || (age != null && !age.equals("0"))) {
            return;
        }
        if (Math.max(sentMillis - date, date - receivedMillis) > TOLERANCE.toMillis()) {
            wrongInARow.updateAndGet(count -> Math.min(count + 1, MIN_RESPONSES));
        } else {
            wrongInARow.set(0);
        }
    }

    /** Returns whether the last few responses all differed by more than {@link #TOLERANCE}. */
    public boolean differs() {
        return wrongInARow.get() == MIN_RESPONSES;
    }
}
