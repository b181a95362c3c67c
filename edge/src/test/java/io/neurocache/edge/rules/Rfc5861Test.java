package io.neurocache.edge.rules;

import static io.neurocache.edge.rules.Messages.after;
import static io.neurocache.edge.rules.Messages.freshness;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.http.Fields;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("RFC 5861 §4: stale-if-error")
class Rfc5861Test {

    private static final ReusePolicy HOUR =
            new ReusePolicy(3600, 0, false, ReusePolicy.ClientDirectives.HONOR);

    private static boolean after10(StaleIfError kind, String response, ReusePolicy policy) {
        return kind.mayServe(
                CacheControl.Request.NONE, freshness("Cache-Control", response), after(10), policy);
    }

    @Test
    @DisplayName("§4: an error is a response of 500, 502, 503 or 504")
    void errorStatuses() {
        assertTrue(StaleIfError.isFailure(500));
        assertTrue(StaleIfError.isFailure(502));
        assertTrue(StaleIfError.isFailure(503));
        assertTrue(StaleIfError.isFailure(504));
        assertFalse(StaleIfError.isFailure(501));
        assertFalse(StaleIfError.isFailure(404));
    }

    @Test
    @DisplayName("§4: the stale response may be used until its window ends")
    void withinTheWindow() {
        for (StaleIfError kind : StaleIfError.values()) {
            assertTrue(after10(kind, "max-age=5, stale-if-error=6", ReusePolicy.DEFAULT));
        }
        assertFalse(
                after10(
                        StaleIfError.ERROR_RESPONSE,
                        "max-age=5, stale-if-error=5",
                        ReusePolicy.DEFAULT));
    }

    @Test
    void withoutWindowTheErrorIsForwarded() {
        assertFalse(after10(StaleIfError.ERROR_RESPONSE, "max-age=5", ReusePolicy.DEFAULT));
        assertFalse(after10(StaleIfError.NO_RESPONSE, "max-age=5", ReusePolicy.DEFAULT));
        assertEquals(502, StaleIfError.errorStatus(502, freshness("Cache-Control", "max-age=5")));
    }

    @Test
    void theRoutesSettingAppliesUnlessTheResponseHasOne() {
        assertTrue(after10(StaleIfError.NO_RESPONSE, "max-age=5", HOUR));
        assertFalse(after10(StaleIfError.NO_RESPONSE, "max-age=5, stale-if-error=1", HOUR));
    }

    @Test
    @DisplayName("RFC 9111 §4.2.4: a disconnected cache may serve stale without anybody's word")
    void disconnected() {
        ReusePolicy hour = new ReusePolicy(0, 3600, false, ReusePolicy.ClientDirectives.IGNORE);
        assertTrue(after10(StaleIfError.NO_RESPONSE, "max-age=5", hour));

        assertFalse(after10(StaleIfError.ERROR_RESPONSE, "max-age=5", hour));
        assertFalse(after10(StaleIfError.NO_RESPONSE, "max-age=5, stale-if-error=1", hour));
        assertFalse(after10(StaleIfError.NO_RESPONSE, "max-age=5, must-revalidate", hour));
    }

    @ParameterizedTest
    @DisplayName("RFC 9111 §4.2.4: never where the response prohibits it; §5.2.2.2: 504 instead")
    @ValueSource(strings = {"must-revalidate", "proxy-revalidate", "no-cache"})
    void prohibited(String directive) {
        String response = "max-age=2, stale-if-error=60, " + directive;
        assertFalse(after10(StaleIfError.NO_RESPONSE, response, HOUR));
        assertEquals(504, StaleIfError.errorStatus(502, freshness("Cache-Control", response)));
        assertFalse(after10(StaleIfError.ERROR_RESPONSE, response, HOUR));
    }

    @Test
    @DisplayName(
            "RFC 9111 §4.2.4: s-maxage prohibits it, unless the response or the operator allows it")
    void sharedMaxAge() {
        ReusePolicy byDefault = new ReusePolicy(0, 3600, false, ReusePolicy.ClientDirectives.HONOR);
        ReusePolicy stated = new ReusePolicy(0, 3600, true, ReusePolicy.ClientDirectives.HONOR);
        CacheControl.Request tolerant =
                CacheControl.ofRequest(Fields.of("Cache-Control", "stale-if-error=60"));
        assertFalse(
                StaleIfError.NO_RESPONSE.mayServe(
                        tolerant, freshness("Cache-Control", "s-maxage=2"), after(10), byDefault));
        assertTrue(after10(StaleIfError.NO_RESPONSE, "s-maxage=2", stated));
        assertFalse(after10(StaleIfError.ERROR_RESPONSE, "s-maxage=2", stated));
        assertTrue(after10(StaleIfError.NO_RESPONSE, "s-maxage=2", HOUR));
        assertTrue(after10(StaleIfError.ERROR_RESPONSE, "s-maxage=2", HOUR));
        assertFalse(after10(StaleIfError.ERROR_RESPONSE, "s-maxage=2, must-revalidate", HOUR));
        assertEquals(504, StaleIfError.errorStatus(502, freshness("Cache-Control", "s-maxage=2")));
        assertTrue(after10(StaleIfError.ERROR_RESPONSE, "s-maxage=2, stale-if-error=60", HOUR));
    }

    @Test
    @DisplayName("§4: the request may carry the directive too")
    void requestDirective() {
        CacheControl.Request tolerant =
                CacheControl.ofRequest(Fields.of("Cache-Control", "stale-if-error=60"));
        Freshness stored = freshness("Cache-Control", "max-age=5");
        assertTrue(
                StaleIfError.NO_RESPONSE.mayServe(
                        tolerant, stored, after(10), ReusePolicy.DEFAULT));
        assertFalse(
                StaleIfError.NO_RESPONSE.mayServe(
                        tolerant,
                        stored,
                        after(10),
                        new ReusePolicy(0, 0, false, ReusePolicy.ClientDirectives.IGNORE)));
    }

    @Test
    void aFreshResponseMayBeServedDespiteRequestNoCache() {
        assertTrue(after10(StaleIfError.NO_RESPONSE, "max-age=60", HOUR));
    }
}
