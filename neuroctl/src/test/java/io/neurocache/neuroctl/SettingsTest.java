package io.neurocache.neuroctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.GlobalOptions;
import io.neurocache.neuroctl.command.Settings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SettingsTest {
    @Test
    void aTimeoutIsWrittenLikeAnyDurationOrInSeconds() throws Exception {
        assertEquals(Duration.ofSeconds(90), timeout(Map.of(), "status", "--timeout", "1m30s"));
        assertEquals(Duration.ofSeconds(90), timeout(Map.of(), "status", "--timeout", "90"));
    }

    @Test
    void aSnapshotHasALongerDefaultTimeoutThanARead() throws IOException {
        Map<String, String> environment = Map.of("NEURO_TIMEOUT", "9s");
        assertEquals(Duration.ofSeconds(5), timeout(Map.of(), "get", "alpha"));
        assertEquals(Duration.ofMinutes(5), timeout(Map.of(), "snapshot", "save"));
        assertEquals(
                Duration.ofSeconds(2), timeout(environment, "snapshot", "save", "--timeout", "2s"));
        assertEquals(Duration.ofSeconds(9), timeout(environment, "snapshot", "save"));
    }

    private static Duration timeout(Map<String, String> environment, String... args)
            throws IOException {
        GlobalOptions options = new GlobalOptions();
        Invocation invocation = Invocation.of(List.of(args), options);
        Class<? extends Action> type = Commands.find(invocation.name()).orElseThrow();
        invocation.parse(type);
        return new Settings(options, environment, Commands.timeout(type)).client().timeout();
    }
}
