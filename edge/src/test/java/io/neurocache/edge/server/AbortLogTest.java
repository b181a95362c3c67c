package io.neurocache.edge.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.exchange.RequestRecord;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.testing.AbortMessages;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

/** Tests the rate limit of the messages about aborted responses. */
class AbortLogTest {
    private long nowNanos;
    private final AbortLog log = new AbortLog(() -> nowNanos);

    private static final class Aborted extends RequestRecord {
        Aborted(String cause) {
            super(
                    _ -> {},
                    new RequestHead("GET", "http", "a", "/", Fields.EMPTY),
                    Visitor.none("http"));
            abortCause = cause;
        }
    }

    @Test
    void eachCauseHasItsOwnLimitAndCountsWhatItSkips() {
        try (var messages = new AbortMessages()) {
            for (int i = 0; i < 100; i++) {
                log.aborted(new Aborted("frequent: detail " + i), Level.INFO);
            }
            log.aborted(new Aborted("rare"), Level.INFO);
            assertThat(messages.lines()).hasSize(11).last().asString().endsWith(": rare");

            nowNanos += Duration.ofSeconds(10).toNanos();
            log.aborted(new Aborted("frequent: again"), Level.INFO);
            assertThat(messages.lines().getLast())
                    .endsWith("again; 90 more since the last message");
        }
    }
}
