package io.neurocache.neurod.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.edge.Edge;
import io.neurocache.edge.config.OriginAddress;
import io.neurocache.edge.config.Route;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.explain.OriginError;
import io.neurocache.edge.explain.OriginResponse;
import io.neurocache.edge.explain.StoredCopy;
import io.neurocache.edge.explain.UrlReport;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.traffic.Outcome;
import io.neurocache.neurod.cluster.EdgeMembership;
import io.neurocache.neurod.config.Origins;
import io.neurocache.neurod.json.JsonFields;
import io.neurocache.raft.ByteString;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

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
            responses.text(exchange, 400, message, Fields.EMPTY);
            return;
        }
        UrlReport report;
        try {
            report = withoutPastOutage(edge.explain(url, exchange.request()));
        } catch (IllegalArgumentException e) {
            responses.text(exchange, 400, "Invalid name: " + e.getMessage() + ".", Fields.EMPTY);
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
        byte[] body =
                isText
                        ? ExplainText.render(explanation).getBytes(UTF_8)
                        : render(explanation).bytes();
        String type = isText ? "text/plain; charset=utf-8" : Responses.JSON;
        responses.send(exchange, 200, type, body, Fields.EMPTY);
    }

    static JsonFields render(Explanation explanation) {
        UrlReport report = explanation.report();
        Diagnosis diagnosis = explanation.diagnosis();
        JsonFields json =
                new JsonFields()
                        .text("key", report.key())
                        .text("verdict", diagnosis.verdict().text())
                        .text("code", diagnosis.code())
                        .text("title", diagnosis.title())
                        .text("text", diagnosis.text())
                        .object(
                                "change",
                                change(diagnosis.change()).text("place", explanation.place()))
                        .object("decided_by", decidedBy(diagnosis, explanation.shown()))
                        .text(
                                "site",
                                report.site() == null ? "" : report.site().hosts().getFirst());
        addRoute(json, explanation);
        addOrigin(json, report);
        addCopy(json, report.copy(), explanation.now());
        List<JsonFields> fields = new ArrayList<>();
        explanation
                .shown()
                .forEach((name, value) ->
                        fields.add(new JsonFields().text("name", name).text("value", value)));
        return json.objects("response", fields)
                .texts("outcomes", report.history().outcomes().stream().map(Outcome::text).toList())
                .number("node", explanation.node())
                .objects(
                        "edges",
                        explanation.edges().stream()
                                .map(id ->
                                        new JsonFields()
                                                .number("id", id)
                                                .truth(
                                                        "stored",
                                                        explanation.holders().contains(id)))
                                .toList());
    }

    private static JsonFields change(Diagnosis.Change change) {
        return new JsonFields()
                .text("text", change.text())
                .text("line", change.line())
                .text("in", change.target().text());
    }

    private static JsonFields decidedBy(Diagnosis diagnosis, Fields shown) {
        String value = diagnosis.value(shown);
        return new JsonFields()
                .text("field", diagnosis.field())
                .text("value", value == null ? "" : value)
                .text("of", diagnosis.decider().text());
    }

    private static void addRoute(JsonFields json, Explanation explanation) {
        Route route = explanation.route();
        if (route == null) {
            json.json("route", "null");
            return;
        }
        json.object(
                "route",
                new JsonFields()
                        .text("pattern", route.pattern().pattern())
                        .text("file", explanation.file())
                        .number("line", explanation.line())
                        .texts(
                                "origins",
                                route.origins().stream().map(OriginAddress::toString).toList())
                        .objects(
                                "rules",
                                route.applied().stream()
                                        .map(each -> OriginsJson.rule(each.rule(), each.keys()))
                                        .toList()));
    }

    private static void addOrigin(JsonFields json, UrlReport report) {
        OriginResponse response = report.history().response();
        OriginError error = report.history().error();
        if (error != null) {
            json.object(
                    "origin",
                    new JsonFields()
                            .text("address", error.upstream())
                            .number("time_ms", error.timeMillis())
                            .text("error", error.detail()));
        } else if (response != null) {
            json.object(
                    "origin",
                    new JsonFields()
                            .text("address", response.upstream())
                            .number("time_ms", response.timeMillis())
                            .number("status", response.status())
                            .number(
                                    "took_ms",
                                    response.tookMillis() == OriginResponse.UNKNOWN
                                            ? Double.NaN
                                            : response.tookMillis()));
        } else {
            json.json("origin", "null");
        }
    }

    private static void addCopy(JsonFields json, @Nullable StoredCopy copy, long now) {
        if (copy == null) {
            json.json("stored", "null");
            return;
        }
        json.object(
                "stored",
                new JsonFields()
                        .number("status", copy.status())
                        .number("ttl_s", copy.freshness().ttlSeconds(now))
                        .number("bytes", copy.bytes())
                        .number("variants", copy.variants()));
    }
}
