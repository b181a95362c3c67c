package io.neurocache.edge.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.cache.HitDecision.LeaseRule;
import io.neurocache.edge.cache.HitDecision.Source;
import io.neurocache.edge.http.rules.Reuse;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class HitDecisionTest {
    private static Reuse reuse(String name) {
        return switch (name) {
            case "fresh" -> Reuse.FRESH;
            case "swr" -> Reuse.STALE_WHILE_REVALIDATE;
            case "stale" -> Reuse.STALE;
            case "no-cache" -> Reuse.REQUEST_DIRECTIVE;
            default -> Reuse.GATEWAY_TIMEOUT;
        };
    }

    @ParameterizedTest
    @CsvSource({
        // verdict, reuse, lease rule, only-if-cached, expected
        "CURRENT, fresh, SERVE, false, SERVE",
        "CURRENT, swr, SERVE, false, SERVE_AND_REVALIDATE",
        "CURRENT, stale, SERVE, false, VALIDATE",
        "CURRENT, timeout, SERVE, true, GATEWAY_TIMEOUT",
        "CURRENT, fresh, REFETCH, false, REFETCH",
        "CURRENT, swr, REFETCH, false, REFETCH",
        "CURRENT, fresh, REFETCH, true, GATEWAY_TIMEOUT",
        "CURRENT, fresh, FAIL, false, REJECT",
        "CURRENT, stale, FAIL, false, REJECT",
        "SOFT_PURGED, stale, SERVE, false, VALIDATE",
        "SOFT_PURGED, swr, SERVE, false, SERVE_AND_REVALIDATE",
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
        "CURRENT, fresh, SERVE, SERVE",
        "CURRENT, swr, SERVE, SERVE_STALE",
        "CURRENT, no-cache, SERVE, SERVE",
        "CURRENT, stale, SERVE, REMOVE",
        "CURRENT, timeout, SERVE, GATEWAY_TIMEOUT",
        "CURRENT, fresh, FAIL, REJECT",
        "SOFT_PURGED, swr, SERVE, REMOVE",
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
