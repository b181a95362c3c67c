package io.neurocache.neurod.monitoring.health;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import io.netty.handler.codec.DecoderException;
import io.neurocache.base.Check;
import io.neurocache.edge.model.insight.ErrorBarrier;
import io.neurocache.testing.MayLogError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

class InternalErrorsTest {
    private static final long REMEMBERED_MILLIS = InternalErrors.REMEMBERED.toMillis();
    private static final String PLANTED = "planted by the test";

    private final LoggerContext log = new LoggerContext();
    private final InternalErrors errors =
            new InternalErrors(log.getLogger(Logger.ROOT_LOGGER_NAME));

    @Test
    void problemLastsForAWhileAfterTheLastError() {
        assertThat(findings(errors, 0)).isEmpty();

        log.getLogger("io.neurocache.edge").error("failed", new IllegalStateException());

        assertThat(findings(errors, 0))
                .extracting(Finding::id)
                .containsExactly("internal-error:n2");
        assertThat(findings(errors, REMEMBERED_MILLIS - 1)).hasSize(1);
        assertThat(findings(errors, REMEMBERED_MILLIS)).isEmpty();
    }

    @Test
    void warningsOfNettyCountUnlessTheyAreAboutIo() {
        Logger netty = log.getLogger("io.netty.channel");
        netty.warn("failed", new IOException());
        netty.warn("failed", new DecoderException(new IOException()));
        assertThat(findings(errors, 0)).isEmpty();

        netty.warn("failed", new IllegalStateException());
        assertThat(findings(errors, 0)).hasSize(1);
    }

    @Test
    @MayLogError(PLANTED)
    void recurringErrorStaysAProblemAlthoughItIsLoggedOnlyOnceAMinute() {
        var millis = new AtomicLong();
        var barrier = new ErrorBarrier("testing", () -> millis.get() * 1_000_000);
        long logged = 0;
        try (InternalErrors watcher = InternalErrors.watchLog()) {
            for (; millis.get() < 2 * REMEMBERED_MILLIS; millis.addAndGet(10_000)) {
                barrier.run(() -> Check.state(false, PLANTED));
                List<Finding> found = findings(watcher, millis.get());
                assertThat(found).hasSize(1);
                logged += found.getFirst().events();
            }
        }
        assertThat(logged).isEqualTo(2 * InternalErrors.REMEMBERED.toMinutes());
    }

    private static List<Finding> findings(InternalErrors errors, long uptimeMillis) {
        List<Finding> found = new ArrayList<>();
        errors.check(found, 2, uptimeMillis);
        return found;
    }
}
