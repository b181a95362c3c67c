package io.neurocache.edge.http.rules;

import static io.neurocache.edge.http.rules.Messages.NOW;
import static io.neurocache.edge.http.rules.Messages.after;
import static io.neurocache.edge.http.rules.Messages.date;
import static io.neurocache.edge.http.rules.Messages.freshness;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.http.Fields;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("RFC 9111 §4 and §5.2.1, RFC 5861: reuse of stored responses")
class Rfc9111ReuseTest {

    private static CacheControl.Request directives(String value) {
        return CacheControl.ofRequest(Fields.of("Cache-Control", value));
    }

    /** Decides whether a response with the given directives can be reused after the given time. */
    private static Reuse after10(String requestValue, String responseValue) {
        return Reuse.honoring(
                directives(requestValue), freshness("Cache-Control", responseValue), after(10));
    }

    @Test
    @DisplayName("§4: fresh")
    void freshIsServed() {
        assertEquals(Reuse.FRESH, after10("", "max-age=60"));
        assertEquals(Reuse.FRESH, after10("nothing-to-see-here", "max-age=60, must-revalidate"));
    }

    @Test
    @DisplayName("§4.2.4: a cache must not generate a stale response without being allowed to")
    void staleIsValidated() {
        assertEquals(Reuse.STALE, after10("", "max-age=10"));
    }

    @Test
    @DisplayName("§5.2.2.4: no-cache must not be used without validation")
    void responseNoCache() {
        assertEquals(Reuse.RESPONSE_NO_CACHE, after10("max-stale", "max-age=60, no-cache"));
    }

    @Test
    @DisplayName("§5.2.1.4: request no-cache")
    void requestNoCache() {
        assertEquals(Reuse.REQUEST_DIRECTIVE, after10("no-cache", "max-age=60"));
    }

    @Test
    @DisplayName("§5.2.1.1: request max-age")
    void requestMaxAge() {
        assertEquals(Reuse.REQUEST_DIRECTIVE, after10("max-age=9", "max-age=60"));
        assertEquals(Reuse.FRESH, after10("max-age=10", "max-age=60"));
        Reuse reload =
                Reuse.honoring(
                        directives("max-age=0"), freshness("Cache-Control", "max-age=9"), NOW);
        assertEquals(Reuse.REQUEST_DIRECTIVE, reload);
    }

    @Test
    @DisplayName("§5.2.1.3: request min-fresh")
    void requestMinFresh() {
        assertEquals(Reuse.REQUEST_DIRECTIVE, after10("min-fresh=51", "max-age=60"));
        assertEquals(Reuse.FRESH, after10("min-fresh=50", "max-age=60"));
        assertEquals(Reuse.STALE, after10("min-fresh=1", "max-age=5, stale-while-revalidate=60"));
    }

    @Test
    @DisplayName("§5.2.1.2: request max-stale is advisory")
    void requestMaxStale() {
        assertEquals(Reuse.STALE, after10("max-stale=5", "max-age=5"));
        assertEquals(Reuse.STALE, after10("max-stale", "max-age=1"));
        assertEquals(Reuse.STALE, after10("max-stale=4", "max-age=5"));
    }

    @ParameterizedTest
    @DisplayName("§4.2.4: prohibited by must-revalidate and proxy-revalidate")
    @ValueSource(strings = {"must-revalidate", "proxy-revalidate"})
    void prohibitedStale(String directive) {
        assertEquals(
                Reuse.STALE,
                after10("max-stale", "max-age=5, stale-while-revalidate=60, " + directive));
    }

    @Test
    @DisplayName("§5.2.1.7: only-if-cached gets a stored response or 504")
    void onlyIfCached() {
        Freshness stale = freshness("Cache-Control", "max-age=5");
        Freshness fresh = freshness("Cache-Control", "max-age=60");
        CacheControl.Request only = directives("only-if-cached");
        assertEquals(Reuse.FRESH, Reuse.decide(only, fresh, after(10)));
        assertEquals(Reuse.GATEWAY_TIMEOUT, Reuse.decide(only, stale, after(10)));
        assertEquals(
                Reuse.GATEWAY_TIMEOUT,
                Reuse.decide(directives("only-if-cached, max-stale"), stale, after(10)));
        assertEquals(
                Reuse.GATEWAY_TIMEOUT,
                Reuse.decide(directives("only-if-cached, no-cache"), fresh, after(10)));
    }

    @Test
    @DisplayName("RFC 5861 §3: stale-while-revalidate, until its window ends")
    void staleWhileRevalidate() {
        assertEquals(
                Reuse.STALE_WHILE_REVALIDATE, after10("", "max-age=5, stale-while-revalidate=6"));
        assertEquals(Reuse.STALE, after10("", "max-age=5, stale-while-revalidate=5"));
    }

    @Test
    void staleDirectivesOverrideSharedMaxAge() {
        assertEquals(Reuse.STALE, after10("max-stale", "s-maxage=5"));
        Freshness stored =
                Messages.freshness("Cache-Control", "s-maxage=5, stale-while-revalidate=60");
        assertEquals(
                Reuse.STALE_WHILE_REVALIDATE,
                Reuse.decide(CacheControl.Request.NONE, stored, after(10)));
        assertEquals(CacheControl.ABSENT, stored.staleIfErrorSeconds());
    }

    @Test
    void anUploadWithSharedMaxAgeIsNeverServedStale() {
        var upload = Messages.ok("Cache-Control", "s-maxage=5, stale-while-revalidate=60");
        Freshness stored = Freshness.ofUpload(upload, Messages.TIMES);
        assertEquals(Reuse.STALE, Reuse.decide(CacheControl.Request.NONE, stored, after(10)));
    }

    @Test
    void explicitLifetimeOverridesClientDirectives() {
        Freshness stored = freshness("Cache-Control", "max-age=60");
        assertEquals(Reuse.FRESH, Reuse.decide(directives("no-cache, max-age=0"), stored, NOW));
    }

    @Test
    void clientDirectivesOverrideAHeuristicLifetime() {
        Freshness guessed = freshness("Last-Modified", date(-86_400));
        assertEquals(Reuse.FRESH, Reuse.decide(directives("max-age=60"), guessed, NOW));
        assertEquals(Reuse.REQUEST_DIRECTIVE, Reuse.decide(directives("max-age=0"), guessed, NOW));
    }

    @Test
    void causesDistinguishRequestAndResponse() {
        assertFalse(Reuse.REQUEST_DIRECTIVE.isExpired());
        assertTrue(Reuse.STALE.isExpired());
        assertTrue(Reuse.RESPONSE_NO_CACHE.isExpired());
    }
}
