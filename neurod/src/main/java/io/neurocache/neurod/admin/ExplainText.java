package io.neurocache.neurod.admin;

import io.neurocache.edge.config.Route;
import io.neurocache.edge.exchange.Outcome;
import io.neurocache.edge.insight.OriginError;
import io.neurocache.edge.insight.OriginResponse;
import io.neurocache.edge.insight.StoredCopy;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Renders an explanation for a terminal. */
final class ExplainText {
    /** The words that fit into 80 columns, or else one word. */
    private static final Pattern LINE = Pattern.compile("\\S.{0,79}(?= |$)|\\S+");

    private static final String INDENT = "    ";

    private ExplainText() {}

    static String render(Explanation explanation) {
        Diagnosis diagnosis = explanation.diagnosis();
        Diagnosis.Change change = diagnosis.change();
        List<String> lines = new ArrayList<>();
        lines.add(diagnosis.title() + ": " + explanation.report().key());
        lines.addAll(wrapped(diagnosis.text()));
        lines.add("");
        lines.add("  route       " + route(explanation));
        lines.addAll(rules(explanation.report().route()));
        lines.add("  origin      " + origin(explanation));
        if (diagnosis.verdict() != Diagnosis.Verdict.UNKNOWN) {
            lines.add("  decided by  " + decidedBy(explanation));
        }
        lines.add("  stored      " + stored(explanation));
        lines.add("");
        ExplainedForecast forecast = explanation.forecast();
        if (forecast != null) {
            lines.addAll(wrapped(forecast.text()));
            lines.addAll(wrapped(forecast.decisionText()));
            if (!forecast.files().isEmpty()) {
                lines.add("A request for it fetches these if they are stale:");
                forecast.files().forEach(file -> lines.add(INDENT + file));
            }
            lines.add("");
        }
        lines.addAll(wrapped(change.text()));
        if (!change.line().isEmpty()) {
            lines.add("");
            String place = explanation.place();
            if (!place.isEmpty()) {
                lines.add(INDENT + "# " + place);
            }
            lines.add(INDENT + change.line());
        }
        List<Outcome> outcomes = explanation.report().history().outcomes();
        if (!outcomes.isEmpty()) {
            lines.add("");
            lines.add(requests(outcomes, explanation.node()));
        }
        return String.join("\n", lines) + "\n";
    }

    private static String route(Explanation explanation) {
        Route route = explanation.report().route();
        if (route == null) {
            return "none matches";
        }
        String where =
                explanation.line() == 0 ? "" : ", " + explanation.file() + ":" + explanation.line();
        return route.pattern()
                + where
                + route.origins().stream()
                        .map(origin -> ", " + origin)
                        .collect(Collectors.joining());
    }

    /** Lists the rules that apply, each with those of its keys that count. */
    private static List<String> rules(@Nullable Route route) {
        List<String> lines = new ArrayList<>();
        for (Route.Applied each : route == null ? List.<Route.Applied>of() : route.applied()) {
            int line = each.rule().source().line();
            lines.add(
                    (lines.isEmpty() ? "  rules       " : "              ")
                            + (line == 0 ? "" : "line " + line + ", ")
                            + each.rule().describe(each.keys()));
        }
        return lines;
    }

    private static String origin(Explanation explanation) {
        OriginError error = explanation.report().history().error();
        OriginResponse response = explanation.report().history().response();
        if (error != null) {
            return "no response, " + ago(error.timeMillis(), explanation);
        }
        return response == null
                ? "not asked yet through this node"
                : response.status()
                        + (response.tookMillis() == OriginResponse.UNKNOWN
                                ? ""
                                : " in " + Diagnosis.duration(response.tookMillis()))
                        + ", "
                        + ago(response.timeMillis(), explanation);
    }

    private static String ago(long time, Explanation explanation) {
        return Diagnosis.duration(Math.max(0, explanation.now() - time) / 1_000 * 1_000) + " ago";
    }

    private static String decidedBy(Explanation explanation) {
        Diagnosis diagnosis = explanation.diagnosis();
        String value = diagnosis.value(explanation.shown());
        if (diagnosis.field().isEmpty()) {
            return "the " + Diagnosis.label(diagnosis.decider());
        }
        boolean isOfRequest = diagnosis.decider() == Diagnosis.Decider.REQUEST;
        return diagnosis.field()
                + (value == null ? "" : ": " + value)
                + (isOfRequest ? ", in the request" : "");
    }

    private static String stored(Explanation explanation) {
        String holders =
                explanation.holders().stream()
                        .map(id -> "n" + id)
                        .collect(Collectors.joining(", "));
        @Nullable StoredCopy copy = explanation.report().copy();
        if (holders.isEmpty()) {
            return "no";
        }
        long left = copy == null ? 0 : copy.freshness().ttlSeconds(explanation.now());
        return "on "
                + holders
                + (copy == null
                        ? ""
                        : left < 0
                                ? ", expired " + Diagnosis.duration(-left * 1_000) + " ago"
                                : ", fresh for " + Diagnosis.duration(left * 1_000));
    }

    private static String requests(List<Outcome> outcomes, int node) {
        List<String> counts = new ArrayList<>();
        Outcome.GROUPS.forEach((name, group) -> {
            long count = outcomes.stream().filter(group::contains).count();
            if (count > 0) {
                counts.add(count + " " + name);
            }
        });
        return "Last requests through n" + node + ": " + String.join(", ", counts);
    }

    static List<String> wrapped(String text) {
        return LINE.matcher(text).results().map(MatchResult::group).toList();
    }
}
