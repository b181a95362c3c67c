package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.cache.RequestRules.LeaseRule;
import io.neurocache.edge.cache.RequestRules.OriginState;
import io.neurocache.edge.cache.RequestRules.Requester;
import io.neurocache.edge.cache.RequestRules.Source;
import io.neurocache.edge.cache.RequestRules.StaleUse;
import io.neurocache.edge.http.rules.Reuse;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the decision tables for requests that have found a stored response. */
class RequestRulesTest {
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
    void choosesTheActionWithAnOrigin(
            Verdict verdict,
            String http,
            LeaseRule leaseRule,
            boolean onlyIfCached,
            Action expected) {
        assertEquals(
                expected,
                RequestRules.forResponse(
                        verdict, reuse(http), leaseRule, Source.ORIGIN, onlyIfCached));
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
    void choosesTheActionWithoutAnOrigin(
            Verdict verdict, String http, LeaseRule leaseRule, Action expected) {
        assertEquals(
                expected,
                RequestRules.forResponse(verdict, reuse(http), leaseRule, Source.NONE, false));
    }

    @ParameterizedTest
    @EnumSource
    void aPurgedResponseIsAlwaysRemoved(LeaseRule leaseRule) {
        for (Source source : Source.values()) {
            for (String http : new String[] {"fresh", "swr", "stale", "timeout"}) {
                assertEquals(
                        Action.REMOVE,
                        RequestRules.forResponse(
                                Verdict.PURGED, reuse(http), leaseRule, source, true));
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    # base,   facts,             origin up,   down,        probe
                    SERVE,    stale-ok,          SERVE,       SERVE,       SERVE
                    VALIDATE, none,              VALIDATE,    VALIDATE,    VALIDATE
                    VALIDATE, stale-ok,          VALIDATE,    SERVE_STALE, SERVE_AND_REVALIDATE
                    SERVE_AND_REVALIDATE, leaves, SERVE_STALE, SERVE_STALE, SERVE_STALE
                    """)
    void choosesTheActionForAClient(
            Action base, String facts, Action up, Action down, Action probe) {
        var client =
                new RequestRules.Client(
                        facts.contains("stale-ok"),
                        facts.contains("leaves")
                                ? StaleUse.SERVE_ONLY
                                : StaleUse.SERVE_AND_REFRESH);

        assertThat(byOriginState(base, client)).containsExactly(up, down, probe);
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    # base,               facts,             origin up, down,        probe
                    SERVE,                none,              SERVE,     SERVE,       SERVE
                    SERVE,                refresh,           VALIDATE,  BAD_GATEWAY, VALIDATE
                    SERVE,                refresh upload,    SERVE,     SERVE,       SERVE
                    SERVE_STALE,          upload,            REJECT,    REJECT,      REJECT
                    SERVE_AND_REVALIDATE, none,              VALIDATE,  BAD_GATEWAY, VALIDATE
                    SERVE_AND_REVALIDATE, leaves,            SERVE_STALE, SERVE_STALE, SERVE_STALE
                    VALIDATE,             none,              VALIDATE,  BAD_GATEWAY, VALIDATE
                    VALIDATE,             stale-ok,          VALIDATE,  SERVE_STALE, VALIDATE
                    """)
    void choosesTheActionForAPeer(Action base, String facts, Action up, Action down, Action probe) {
        assertThat(byOriginState(base, peer(facts))).containsExactly(up, down, probe);
    }

    @Test
    void cacheOnlyPeerRequestDoesNotRevalidate() {
        Requester peer = peer("only-if-cached refresh stale-ok");

        assertThat(byOriginState(Action.SERVE, peer)).containsOnly(Action.GATEWAY_TIMEOUT);
        assertThat(byOriginState(Action.SERVE_AND_REVALIDATE, peer))
                .containsOnly(Action.GATEWAY_TIMEOUT);
    }

    @ParameterizedTest
    @EnumSource(names = {"REFETCH", "REMOVE", "REJECT", "GATEWAY_TIMEOUT"})
    void neverServesAPossiblyPurgedResponse(Action base) {
        assertThat(byOriginState(base, new RequestRules.Client(true, StaleUse.SERVE_AND_REFRESH)))
                .containsOnly(base);
        assertThat(byOriginState(base, peer("refresh stale-ok"))).containsOnly(base);
    }

    private static Requester peer(String facts) {
        return new RequestRules.Peer(
                facts.contains("upload") ? Source.NONE : Source.ORIGIN,
                facts.contains("only-if-cached"),
                facts.contains("refresh"),
                facts.contains("stale-ok"),
                facts.contains("leaves") ? StaleUse.SERVE_ONLY : StaleUse.WAIT);
    }

    private static List<Action> byOriginState(Action base, Requester requester) {
        return Stream.of(OriginState.UP, OriginState.DOWN, OriginState.PROBE)
                .map(origin -> RequestRules.forRequester(base, requester, origin))
                .toList();
    }
}
