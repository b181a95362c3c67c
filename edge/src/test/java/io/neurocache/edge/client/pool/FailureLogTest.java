package io.neurocache.edge.client.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.client.OriginFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FailureLogTest {
    private static final OriginFailure FAILURE =
            new OriginFailure(OriginFailure.Kind.TIMEOUT, "a.example:80", "no response in 500 ms");

    /** The clock starts close to overflow, because System.nanoTime can have any value. */
    private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 10);

    private final List<String> lines = new ArrayList<>();
    private final FailureLog log = new FailureLog(now::get, lines::add);

    @Test
    void logsTheFirstFailureImmediately() {
        log.failed(FAILURE);
        assertEquals(List.of("origin a.example:80: no response in 500 ms"), lines);
    }

    @Test
    void countsSuppressedFailuresInTheNextLine() {
        for (int i = 0; i < 1000; i++) {
            log.failed(FAILURE);
        }
        assertEquals(1, lines.size());
        now.addAndGet(FailureLog.PERIOD.toNanos());
        log.failed(FAILURE);
        log.failed(FAILURE);
        assertEquals(2, lines.size());
        assertEquals(
                "origin a.example:80: no response in 500 ms; 999 more failures since the last"
                        + " message",
                lines.getLast());
    }

    @Test
    void anOriginThatAlwaysFailsDoesNotHideAnother() {
        OriginFailure other = new OriginFailure(OriginFailure.Kind.CLOSED, "b.example:80", "gone");
        log.failed(FAILURE);
        log.failed(FAILURE);
        log.failed(other);
        assertEquals("origin b.example:80: gone", lines.getLast());
        for (int i = 0; i < 2000; i++) {
            log.failed(new OriginFailure(OriginFailure.Kind.CLOSED, "c" + i, "gone"));
        }
        assertEquals("origin c1999: gone", lines.getLast(), "limited memory");
    }

    @Test
    void reasonsContainNoClassNames() {
        Throwable bare = new IllegalStateException(new UnsupportedOperationException());
        assertEquals("unknown error", OriginFailure.reason(bare));
        String refused = "finishConnect(..) failed with error(-111): Connection refused";
        assertEquals("connection refused", OriginFailure.reason(new IOException(refused)));
        assertEquals("it broke", OriginFailure.reason(new RuntimeException(new Error("it broke"))));
    }
}
