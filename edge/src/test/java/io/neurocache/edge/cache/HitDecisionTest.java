package io.neurocache.edge.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.cache.HitDecision.LeaseRule;
import io.neurocache.edge.cache.HitDecision.Source;
import io.neurocache.edge.coherence.ActivePurges.Verdict;
import io.neurocache.edge.rules.Reuse;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class HitDecisionTest {
    private static Reuse reuse(String name) {
        return switch (name) {
            case "fresh" -> Reuse.FRESH;
            case "swr" -> new Reuse.StaleServable(Reuse.Allowance.STALE_WHILE_REVALIDATE);
            case "max-stale" -> new Reuse.StaleServable(Reuse.Allowance.MAX_STALE);
            case "stale" -> new Reuse.MustRevalidate(Reuse.Cause.STALE);
            case "no-cache" -> new Reuse.MustRevalidate(Reuse.Cause.REQUEST_NO_CACHE);
            default -> Reuse.GATEWAY_TIMEOUT;
        };
    }

    @ParameterizedTest
    @CsvSource({
        // verdict, reuse, lease rule, only-if-cached, expected
        "CURRENT, fresh, LEASED, false, SERVE",
        "CURRENT, max-stale, LEASED, false, SERVE_STALE",
        "CURRENT, swr, LEASED, false, SERVE_AND_REVALIDATE",
        "CURRENT, stale, LEASED, false, VALIDATE",
        "CURRENT, timeout, LEASED, true, GATEWAY_TIMEOUT",
        "CURRENT, fresh, VALIDATE_FIRST, false, VALIDATE_STRICTLY",
        "CURRENT, swr, VALIDATE_FIRST, false, VALIDATE_STRICTLY",
        "CURRENT, fresh, VALIDATE_FIRST, true, GATEWAY_TIMEOUT",
        "CURRENT, fresh, FAIL, false, REJECT",
        "CURRENT, stale, FAIL, false, REJECT",
        "CURRENT, fresh, SERVE, false, SERVE_UNLEASED",
        "CURRENT, fresh, SERVE, true, SERVE_UNLEASED",
        "CURRENT, swr, SERVE, false, VALIDATE_STRICTLY",
        "CURRENT, stale, SERVE, false, VALIDATE_STRICTLY",
        "SOFT_PURGED, stale, LEASED, false, VALIDATE",
        "SOFT_PURGED, swr, LEASED, false, SERVE_AND_REVALIDATE",
        "SOFT_PURGED, stale, SERVE, false, VALIDATE_STRICTLY",
    })
    void withAnOrigin(
            Verdict verdict,
            String http,
            LeaseRule leaseRule,
            boolean onlyIfCached,
            HitDecision expected) {
        assertEquals(
                expected,
                HitDecision.of(verdict, reuse(http), leaseRule, Source.ORIGIN, onlyIfCached));
    }

    @ParameterizedTest
    @CsvSource({
        "CURRENT, fresh, LEASED, SERVE",
        "CURRENT, swr, LEASED, SERVE_STALE",
        "CURRENT, no-cache, LEASED, SERVE",
        "CURRENT, stale, LEASED, REMOVE",
        "CURRENT, timeout, LEASED, GATEWAY_TIMEOUT",
        "CURRENT, fresh, FAIL, REJECT",
        "SOFT_PURGED, swr, LEASED, REMOVE",
    })
    void withoutAnOrigin(Verdict verdict, String http, LeaseRule leaseRule, HitDecision expected) {
        assertEquals(expected, HitDecision.of(verdict, reuse(http), leaseRule, Source.NONE, false));
    }

    @ParameterizedTest
    @EnumSource
    void aPurgedResponseIsAlwaysRemoved(LeaseRule leaseRule) {
        for (Source source : Source.values()) {
            for (String http : new String[] {"fresh", "swr", "stale", "timeout"}) {
                assertEquals(
                        HitDecision.REMOVE,
                        HitDecision.of(Verdict.PURGED, reuse(http), leaseRule, source, true));
            }
        }
    }
}
