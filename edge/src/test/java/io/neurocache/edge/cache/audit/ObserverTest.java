package io.neurocache.edge.cache.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.cache.Action;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what checks and trials make of each decision of the lookup. */
class ObserverTest {
    @ParameterizedTest
    @CsvSource({
        // action, whether it may be checked, how a trial counts it
        "SERVE, true, HIT",
        "SERVE_STALE, false, HIT",
        "SERVE_AND_REVALIDATE, true, HIT_AND_FETCH",
        "VALIDATE, false, FETCH",
        "REFETCH, false, FETCH",
        "REMOVE, false, FETCH",
        "REJECT, false, FETCH",
        "GATEWAY_TIMEOUT, false, FETCH",
        "BAD_GATEWAY, false, FETCH",
    })
    void followsTheActionOfTheLookup(Action action, boolean isCheckable, Observer.Plan plan) {
        assertThat(Observer.isCheckable(action)).isEqualTo(isCheckable);
        assertThat(Observer.planOf(action)).isEqualTo(plan);
    }
}
