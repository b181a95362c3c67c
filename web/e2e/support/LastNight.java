import io.neurocache.neurod.monitoring.events.archive.EventArchive;
import io.neurocache.neurod.monitoring.events.journal.EventBody;
import io.neurocache.neurod.monitoring.metrics.MetricsHistory;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Records twenty minutes around a past midnight in the data directory of node 1, with the node's
 * own code. There are 30 requests per second. From 23:55 to 00:05, half of them fail.
 */
long now;

void main(String[] arguments) throws IOException {
    Path data = Path.of(arguments[0]);
    long midnight = Long.parseLong(arguments[1]);
    String origin = arguments[2];
    now = midnight - 600_000;
    var history = new MetricsHistory(data.resolve("metrics-history"), 1);
    var archive = new EventArchive(data.resolve("events"), 1, () -> Instant.ofEpochMilli(now));
    String metrics =
            """
            {"outcomes":{"hit":%d,"error":%d},"origins":[{"origin":"%s","requests":%d,"errors":%<d}]}
            """;
    long since = midnight - 300_000;
    long hits = 0;
    long errors = 0;
    for (; now < midnight + 600_000; now += 1_000) {
        boolean isFailing = now > since && now <= midnight + 300_000;
        hits += isFailing ? 15 : 30;
        errors += isFailing ? 15 : 0;
        String json = metrics.formatted(hits, errors, origin, errors);
        history.samplePeers(Map.of(1, JsonMapper.shared().readValue(json, ObjectNode.class)), now);
        var alert =
                new EventBody.Alert(
                        "origin-failing:" + origin, "error", origin, since, errors, "It is down.", "", "");
        archive.problems(isFailing ? List.of(new EventArchive.Ongoing(alert, errors, 0)) : List.of());
    }
    history.save();
    archive.store().save();
}
