package io.neurocache.edge.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.Fields;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the priorities that clients send are read. */
final class StreamPriorityTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    u=0             | 0 | false
                    u=7, i          | 7 | true
                    i=?1, u=1;x, y  | 1 | true
                    u=1, u=5, i=?0  | 5 | false
                    i               | 3 | true
                    u=8, i          | 3 | true
                    u=-1            | 3 | false
                    u=4294967296    | 3 | false
                    u=1.0, i=1      | 3 | false
                    u=1, i,         | 3 | false
                    """)
    void invalidParametersGetTheirDefaults(String header, int urgency, boolean isIncremental) {
        assertThat(StreamPriority.parse(Fields.of("priority", header)))
                .isEqualTo(new StreamPriority(urgency, isIncremental));
    }

    @ParameterizedTest
    @CsvSource({"256, 0", "220, 1", "183, 2", "147, 3", "110, 4", "1, 7"})
    void theWeightsOfChromiumStandForItsUrgencies(int weight, int urgency) {
        assertThat(StreamPriority.NONE.withWeight(weight))
                .isEqualTo(new StreamPriority(urgency, true));
    }
}
