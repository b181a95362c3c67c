package io.neurocache.testing;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class LoggedErrorsTest {
    private static final Logger LOG = LoggerFactory.getLogger(LoggedErrorsTest.class);

    @Test
    @MayLogError("on purpose")
    void onlyTheNamedErrorIsAllowed() {
        LOG.warn("an origin is down");
        LOG.error("failed", new IllegalStateException("on purpose"));
        LoggedErrors.assertNone();

        LOG.error("{} failed", "a task", new IllegalStateException("by accident"));

        assertThatThrownBy(LoggedErrors::assertNone)
                .hasMessageContainingAll("a task failed", "by accident");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-01-01T00:00:00.000Z ERROR n1 Daemon internal error",
                "{\"level\":\"ERROR\"}",
                "io.neurocache.base.InvariantViolation: no such object",
                "2026-01-01T00:00:00.000Z WARN  n1 Executor A task raised an exception."
            })
    void recognizesErrorsInTheLogOfAnotherProcess(String line) {
        LoggedErrors.inspect(line);

        assertThatThrownBy(LoggedErrors::assertNone).hasMessageContaining(line);
    }
}
