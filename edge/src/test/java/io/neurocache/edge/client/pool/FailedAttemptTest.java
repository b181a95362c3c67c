package io.neurocache.edge.client.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.client.OriginFailure.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a request may be sent to another address. */
class FailedAttemptTest {
    @ParameterizedTest
    @CsvSource({
        // kind, request sent, response started: may retry if idempotent, may retry if not
        "UNREACHABLE, false, false, true,  true",
        "OVERLOADED,  false, false, true,  true",
        "CLOSED,      false, false, true,  true",
        "CLOSED,      true,  false, true,  false",
        "CLOSED,      true,  true,  false, false",
        "TIMEOUT,     true,  false, true,  false",
        "TIMEOUT,     true,  true,  false, false",
        "MALFORMED,   true,  true,  false, false",
        "TRUNCATED,   true,  true,  false, false",
    })
    void retriesOnlyWhenSafe(
            Kind kind, boolean sent, boolean started, boolean idempotent, boolean other) {
        FailedAttempt failedAttempt = new FailedAttempt(kind, "", sent, started, false);
        assertEquals(idempotent, failedAttempt.mayTryElsewhere(true));
        assertEquals(other, failedAttempt.mayTryElsewhere(false));
    }

    @Test
    void aReusedConnectionIsStaleOnlyBeforeTheRequestWasSent() {
        assertTrue(new FailedAttempt(Kind.CLOSED, "", false, false, true).wasStale());
        assertFalse(new FailedAttempt(Kind.CLOSED, "", true, false, true).wasStale());
        assertFalse(new FailedAttempt(Kind.CLOSED, "", false, false, false).wasStale());
        assertFalse(new FailedAttempt(Kind.MALFORMED, "", false, true, true).wasStale());
    }

    @Test
    void overloadAndMalformedResponsesDoNotBlameTheAddress() {
        assertFalse(FailedAttempt.unconnected(Kind.OVERLOADED, "").blamesAddress());
        assertFalse(new FailedAttempt(Kind.MALFORMED, "", true, true, false).blamesAddress());
        assertTrue(FailedAttempt.unconnected(Kind.UNREACHABLE, "").blamesAddress());
        assertTrue(new FailedAttempt(Kind.TIMEOUT, "", true, false, false).blamesAddress());
    }
}
