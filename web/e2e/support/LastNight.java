package io.neurocache.neurod.monitoring.metrics;

import io.neurocache.neurod.monitoring.events.archive.EventArchive;
import io.neurocache.neurod.monitoring.events.journal.EventBody;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Records twenty minutes around a past midnight in the data directory of node 1, with the node's
 * own code. There are 30 requests per second. From 23:55 to 00:05, half of them fail.
 */
final class LastNight {
    private long now;

    void main(String[] arguments) throws IOException {
        Path data = Path.of(arguments[0]);
        long midnight = Long.parseLong(arguments[1]);
        String origin = arguments[2];
        now = midnight - 600_000;
        var history = new MetricsHistory(data.resolve("metrics-history"), 1);
        var archive = new EventArchive(data.resolve("events"), 1, () -> Instant.ofEpochMilli(now));
        long since = midnight - 300_000;
        long[] counts = new long[MetricsHistory.COLUMNS.size()];
        long errors = 0;
        for (; now < midnight + 600_000; now += 1_000) {
            boolean isFailing = now > since && now <= midnight + 300_000;
            errors += isFailing ? 15 : 0;
            counts[MetricsHistory.COLUMNS.indexOf("outcomes.hit")] += isFailing ? 15 : 30;
            counts[MetricsHistory.COLUMNS.indexOf("outcomes.error")] = errors;
            history.sample(counts, Map.of(origin, new long[] {errors, errors}), now);
            String id = "origin-failing:" + origin;
            var alert =
                    new EventBody.Alert(id, "error", origin, since, errors, "It fails.", "", "");
            var problem = new EventArchive.Ongoing(alert, errors, 0);
            archive.problems(isFailing ? List.of(problem) : List.of());
        }
        history.save();
        archive.store().save();
    }
}
