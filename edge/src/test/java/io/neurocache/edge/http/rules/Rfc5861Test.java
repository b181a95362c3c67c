package io.neurocache.edge.http.rules;

import static io.neurocache.edge.http.rules.Messages.after;
import static io.neurocache.edge.http.rules.Messages.freshness;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("RFC 5861 §4: stale-if-error")
class Rfc5861Test {

    private static final StaleIfError HOUR = new StaleIfError(3600, true);

    private static boolean afterError(String response, StaleIfError rule) {
        return rule.mayReplace(500, freshness("Cache-Control", response), after(10));
    }

    private static boolean afterSilence(String response, StaleIfError rule) {
        return rule.covers(freshness("Cache-Control", response), after(10));
    }

    private static boolean isFailure(int status) {
        return HOUR.mayReplace(status, freshness("Cache-Control", "max-age=5"), after(10));
    }

    @Test
    @DisplayName("§4: an error is a response of 500, 502, 503 or 504")
    void errorStatuses() {
        assertTrue(isFailure(500));
        assertTrue(isFailure(502));
        assertTrue(isFailure(503));
        assertTrue(isFailure(504));
        assertFalse(isFailure(501));
        assertFalse(isFailure(404));
    }

    @Test
    @DisplayName("§4: the stale response may be used until its window ends")
    void servesStaleWithinTheWindow() {
        assertTrue(afterError("max-age=5, stale-if-error=6", StaleIfError.NONE));
        assertTrue(afterSilence("max-age=5, stale-if-error=6", StaleIfError.NONE));
        assertFalse(afterError("max-age=5, stale-if-error=5", StaleIfError.NONE));
    }

    @Test
    void withoutWindowTheErrorIsForwarded() {
        assertFalse(afterError("max-age=5", StaleIfError.NONE));
        assertFalse(afterSilence("max-age=5", StaleIfError.NONE));
        assertEquals(502, StaleIfError.errorStatus(502, freshness("Cache-Control", "max-age=5")));
    }

    @Test
    void theRoutesSettingAppliesUnlessTheResponseHasOne() {
        assertTrue(afterSilence("max-age=5", HOUR));
        assertFalse(afterSilence("max-age=5, stale-if-error=1", HOUR));
    }

    @ParameterizedTest
    @DisplayName("RFC 9111 §4.2.4: never where the response prohibits it; §5.2.2.2: 504 instead")
    @ValueSource(strings = {"must-revalidate", "proxy-revalidate", "no-cache"})
    void directivesCanProhibitStale(String directive) {
        String response = "max-age=2, stale-if-error=60, " + directive;
        assertFalse(afterSilence(response, HOUR));
        assertEquals(504, StaleIfError.errorStatus(502, freshness("Cache-Control", response)));
        assertFalse(afterError(response, HOUR));
    }

    @Test
    @DisplayName(
            "RFC 9111 §4.2.4: s-maxage prohibits it, unless the response or the operator allows it")
    void sharedMaxAge() {
        StaleIfError byDefault = new StaleIfError(3600, false);

        assertFalse(afterSilence("s-maxage=2", byDefault));
        assertFalse(afterError("s-maxage=2", byDefault));
        assertTrue(afterSilence("s-maxage=2", HOUR));
        assertTrue(afterError("s-maxage=2", HOUR));
        assertFalse(afterError("s-maxage=2, must-revalidate", HOUR));
        assertEquals(504, StaleIfError.errorStatus(502, freshness("Cache-Control", "s-maxage=2")));
        assertTrue(afterError("s-maxage=2, stale-if-error=60", HOUR));
    }

    @Test
    void aFreshResponseMayBeServedDespiteRequestNoCache() {
        assertTrue(afterSilence("max-age=60", HOUR));
    }
}
