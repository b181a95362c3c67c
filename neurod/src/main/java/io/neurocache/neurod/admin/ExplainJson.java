package io.neurocache.neurod.admin;

import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.edge.config.Route;
import io.neurocache.edge.exchange.Outcome;
import io.neurocache.edge.insight.OriginError;
import io.neurocache.edge.insight.OriginResponse;
import io.neurocache.edge.insight.StoredCopy;
import io.neurocache.edge.insight.UrlReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The response of {@code /admin/explain}. docs/reference/http.md describes its fields. */
record ExplainJson(
        String key,
        String verdict,
        String code,
        String title,
        String text,
        Change change,
        DecidedBy decidedBy,
        String site,
        @Nullable Matched route,
        @Nullable Origin origin,
        @Nullable Stored stored,
        @Nullable ExplainedForecast forecast,
        List<Field> response,
        List<String> outcomes,
        int node,
        List<Holder> edges) {
    record Change(String text, String line, String in, String place) {}

    record DecidedBy(String field, String value, String of) {}

    record Matched(
            String pattern,
            String file,
            int line,
            List<String> origins,
            List<AdminReply.Rule> rules) {}

    /** The outcome of the last request to an origin. */
    sealed interface Origin {}

    record Failed(String address, long timeMs, String error) implements Origin {}

    record Responded(String address, long timeMs, int status, @Nullable Long tookMs)
            implements Origin {}

    record Stored(int status, long ttlS, long bytes, int variants) {}

    record Field(String name, String value) {}

    record Holder(int id, boolean stored) {}

    static ExplainJson of(Explanation explanation) {
        UrlReport report = explanation.report();
        Diagnosis diagnosis = explanation.diagnosis();
        Diagnosis.Change change = diagnosis.change();
        String value = Objects.requireNonNullElse(diagnosis.value(explanation.shown()), "");
        List<Field> fields = new ArrayList<>();
        explanation.shown().forEach((name, text) -> fields.add(new Field(name, text)));
        return new ExplainJson(
                report.key(),
                Diagnosis.label(diagnosis.verdict()),
                diagnosis.code(),
                diagnosis.title(),
                diagnosis.text(),
                new Change(
                        change.text(),
                        change.line(),
                        Diagnosis.label(change.target()),
                        explanation.place()),
                new DecidedBy(diagnosis.field(), value, Diagnosis.label(diagnosis.decider())),
                report.site() == null ? "" : report.site().hosts().getFirst(),
                route(explanation),
                origin(report),
                stored(report.copy(), explanation.now()),
                explanation.forecast(),
                fields,
                report.history().outcomes().stream().map(Outcome::group).toList(),
                explanation.node(),
                explanation.edges().stream()
                        .map(id -> new Holder(id, explanation.holders().contains(id)))
                        .toList());
    }

    private static @Nullable Matched route(Explanation explanation) {
        Route route = explanation.report().route();
        if (route == null) {
            return null;
        }
        return new Matched(
                route.pattern().pattern(),
                explanation.file(),
                explanation.line(),
                OriginsJson.origins(route),
                route.applied().stream()
                        .map(each -> OriginsJson.rule(each.rule(), each.keys()))
                        .toList());
    }

    private static @Nullable Origin origin(UrlReport report) {
        OriginResponse response = report.history().response();
        OriginError error = report.history().error();
        if (error != null) {
            return new Failed(error.upstream(), error.timeMillis(), error.detail());
        }
        if (response == null) {
            return null;
        }
        long took = response.tookMillis();
        return new Responded(
                response.upstream(),
                response.timeMillis(),
                response.status(),
                took == OriginResponse.UNKNOWN ? null : took);
    }

    private static @Nullable Stored stored(@Nullable StoredCopy copy, long now) {
        return copy == null
                ? null
                : new Stored(
                        copy.status(),
                        copy.freshness().ttlSeconds(now),
                        copy.bytes(),
                        copy.variants());
    }
}
