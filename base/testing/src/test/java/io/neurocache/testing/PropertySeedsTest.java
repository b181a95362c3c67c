package io.neurocache.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

class PropertySeedsTest {
    @Test
    @Tag("long")
    void generatedValuesDependOnlyOnTheSeed() {
        List<Long> values = valuesOfABuild();

        assertThat(valuesOfABuild()).isEqualTo(values);
        // This module's regression-seeds.txt adds one seed.
        assertThat(values).hasSize(10 * (TestSize.of(1, 5) + 1));
        assertThat(values.subList(0, 10)).isNotEqualTo(values.subList(10, 20));
    }

    @Test
    void aQuickBuildRunsATenthOfTheTries() {
        int seeds = TestSize.of(1, 5) + 1;

        assertThat(valuesOfABuild()).hasSize(seeds * (TestSize.omitsLongTests() ? 1 : 10));
    }

    @Test
    void aFailureNamesTheSeedAndTheShrunkArguments() {
        assertThat(run("isBelowTen").getFailures().getFirst().getException())
                .hasMessageContainingAll("-Dseed=1:", "Arguments: [10]");
    }

    private static List<Long> valuesOfABuild() {
        Samples.VALUES.clear();
        assertThat(run("recordsItsValues").getFailures())
                .extracting(TestExecutionSummary.Failure::getException)
                .isEmpty();
        return List.copyOf(Samples.VALUES);
    }

    private static TestExecutionSummary run(String property) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectMethod(Samples.class, property, long.class))
                                .build(),
                        listener);
        return listener.getSummary();
    }

    /** Properties that only the tests above run. Surefire skips nested classes. */
    static class Samples {
        static final List<Long> VALUES = new ArrayList<>();

        @Property(tries = 10)
        void recordsItsValues(@ForAll long value) {
            VALUES.add(value);
        }

        @Property
        void isBelowTen(@ForAll long value) {
            assertThat(value).isLessThan(10);
        }
    }
}
