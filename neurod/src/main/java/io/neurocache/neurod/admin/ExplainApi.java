package io.neurocache.neurod.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.edge.Edge;
import io.neurocache.edge.config.Route;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.insight.OriginError;
import io.neurocache.edge.insight.UrlReport;
import io.neurocache.neurod.cluster.EdgeMembership;
import io.neurocache.neurod.config.Origins;
import io.neurocache.raft.ByteString;
import java.time.Clock;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Serves {@code /admin/explain}: why a URL is cached or not. Called on the exchange's event loop.
 */
final class ExplainApi {
    private final Edge edge;
    private final ClusterAccess cluster;
    private final EdgeMembership edgeMembership;
    private final Responses responses;
    private final Clock clock = Clock.systemUTC();

    ExplainApi(
            Edge edge, ClusterAccess cluster, EdgeMembership edgeMembership, Responses responses) {
        this.edge = edge;
        this.cluster = cluster;
        this.edgeMembership = edgeMembership;
        this.responses = responses;
    }

    /**
     * Responds with an explanation.
     *
     * @param isText whether the response is for a terminal and not JSON
     */
    void explain(Exchange exchange, String url, Origins origins, boolean isText) {
        if (url.isBlank()) {
            String message = "The query parameter \"url\" is required: a URL or its path.";
            responses.text(exchange, 400, message);
            return;
        }
        UrlReport report;
        try {
            report = withoutPastOutage(edge.explain(url, exchange.request()));
        } catch (IllegalArgumentException e) {
            responses.text(exchange, 400, "Invalid name: " + e.getMessage() + ".");
            return;
        }
        cluster.findCacheEntries(
                List.of(ByteString.utf8(report.key())),
                found -> {
                    Set<Integer> holders = new TreeSet<>();
                    found.forEach(entry -> Arrays.stream(entry.edges()).forEach(holders::add));
                    Explanation explanation =
                            Explanation.of(
                                    report,
                                    origins,
                                    cluster.status().node(),
                                    edgeMembership.members(),
                                    holders,
                                    clock.millis());
                    exchange.eventLoop().execute(() -> respond(exchange, explanation, isText));
                });
    }

    /**
     * Removes the last error if it was an outage that is over. Then the response before it says
     * what the next visitors get.
     */
    private UrlReport withoutPastOutage(UrlReport report) {
        OriginError error = report.history().error();
        Route route = report.route();
        if (error == null
                || error.stage() != OriginError.Stage.CONNECTION
                || report.history().response() == null
                || route == null
                || route.origins().stream()
                        .anyMatch(address -> edge.originStats(address).outage() != null)) {
            return report;
        }
        return new UrlReport(
                report.request(),
                report.key(),
                report.site(),
                route,
                report.history().withoutError(),
                report.copy());
    }

    private void respond(Exchange exchange, Explanation explanation, boolean isText) {
        if (isText) {
            byte[] body = ExplainText.render(explanation).getBytes(UTF_8);
            responses.send(exchange, 200, "text/plain; charset=utf-8", body, Fields.EMPTY);
        } else {
            responses.json(exchange, 200, ExplainJson.of(explanation));
        }
    }
}
