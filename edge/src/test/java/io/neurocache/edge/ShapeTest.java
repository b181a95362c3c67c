package io.neurocache.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.cache.fill.KeyHints;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.model.exchange.Purpose;
import java.lang.reflect.RecordComponent;
import org.junit.jupiter.api.Test;

/**
 * Lists the concepts through which features have entered the cache, so that none is added in
 * passing. CONTRIBUTING.md says what an addition has to show.
 */
class ShapeTest {
    @Test
    void theseAreTheReasonsForContactingAnOrigin() {
        assertThat(Purpose.values())
                .extracting(Purpose::label)
                .containsExactly(
                        "visitor",
                        "replacement",
                        "revalidation",
                        "prefetch",
                        "refresh",
                        "read-ahead",
                        "slice",
                        "check",
                        "poll",
                        "recognition",
                        "health");
    }

    @Test
    void theseAreTheHintsAboutAUrl() {
        assertThat(KeyHints.Hint.values())
                .extracting(Enum::name)
                .containsExactly(
                        "CACHEABLE",
                        "SEQUENCE",
                        "NOT_STORED",
                        "PRIVATE",
                        "REFUSED",
                        "CHANGED",
                        "TOO_LARGE",
                        "UNREAD",
                        "PROBED",
                        "UNSLICED");
    }

    @Test
    void theseAreTheFieldsOfFreshness() {
        assertThat(Freshness.class.getRecordComponents())
                .extracting(RecordComponent::getName)
                .containsExactly(
                        "responseTimeMillis",
                        "correctedInitialAgeMillis",
                        "freshnessLifetimeMillis",
                        "shortenedSeconds",
                        "staleWhileRevalidateSeconds",
                        "staleIfErrorSeconds",
                        "alwaysValidate",
                        "staleForbidden",
                        "purgeState",
                        "hasOwnWindow",
                        "source");
    }
}
