package io.neurocache.neurod.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.model.exchange.Obstacle;
import io.neurocache.edge.model.exchange.Obstacle.Kind;
import io.neurocache.neurod.common.config.Preset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the advice does not undo what a site's preset provides. */
class ObstacleAdviceTest {
    private static String remedy(Kind kind, String name, Preset preset) {
        return ObstacleAdvice.of(new Obstacle(kind, name), preset).remedy();
    }

    @ParameterizedTest
    @EnumSource(names = {"WORDPRESS", "POLYLANG", "GHOST"})
    void pagesThatAPresetKeepsForHoursGetNoAdviceThatEndsThoseHours(Preset preset) {
        assertThat(remedy(Kind.EXPIRED, "", preset))
                .contains("ten hours", "remove that setting")
                .doesNotContain("-ttl", "auto");
        assertThat(remedy(Kind.EXPIRED, "Cache-Control: max-age=60", preset))
                .contains("ten hours", "stop sending this header")
                .doesNotContain("-ttl", "auto");
        assertThat(remedy(Kind.NO_LIFETIME, "", preset)).contains("only for these paths");
    }

    @ParameterizedTest
    @EnumSource(
            names = {"WORDPRESS", "POLYLANG", "GHOST"},
            mode = EnumSource.Mode.EXCLUDE)
    void otherPagesGetALongerLifetime(Preset preset) {
        assertThat(remedy(Kind.EXPIRED, "", preset))
                .contains("default-ttl: 1h", "stale-while-revalidate: auto");
    }
}
