package io.neurocache.neurod.traffic;

import io.neurocache.edge.http.reasons.Reason;
import io.neurocache.edge.model.exchange.Obstacle;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.util.StdConverter;

/**
 * Reads the obstacle of a request that a peer has sampled. During a rolling upgrade, a peer may
 * name a reason that this release does not have. Its request then counts without an obstacle.
 */
final class ReportedObstacle extends StdConverter<JsonNode, Obstacle> {
    private static final Map<String, Reason> REASONS =
            Stream.of(Reason.values()).collect(Collectors.toMap(Reason::name, Function.identity()));

    @Override
    public Obstacle convert(JsonNode obstacle) {
        Reason kind = REASONS.get(obstacle.path("kind").asString(""));
        return kind == null
                ? Obstacle.NONE
                : new Obstacle(kind, obstacle.path("name").asString(""));
    }
}
