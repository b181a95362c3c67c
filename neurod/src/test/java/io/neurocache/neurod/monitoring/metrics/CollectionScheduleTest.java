package io.neurocache.neurod.monitoring.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.neurod.monitoring.metrics.CollectionSchedule.Demand;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CollectionScheduleTest {
    @ParameterizedTest
    @CsvSource({
        "IDLE, 0, 0, 2",
        "IDLE, 0, 1, 120",
        "IDLE, 1, 0, 600",
        "NORMAL, 0, 0, 60",
        "WATCHED, 0, 0, 600"
    })
    void collectsOnlyAsOftenAsNeededInTenMinutes(
            Demand demand, int urgentRate, int backgroundRate, int expected) {
        var schedule = new CollectionSchedule();
        int collections = 0;
        for (int second = 0; second < 600; second++) {
            if (schedule.isDue(
                    demand,
                    List.of(second * urgentRate),
                    List.of(second * backgroundRate),
                    second * 1_000_000_000L)) {
                collections++;
            }
        }
        assertThat(collections).isEqualTo(expected);
    }
}
