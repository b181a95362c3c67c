package io.neurocache.neurod.admin;

import io.neurocache.edge.config.Route;
import io.neurocache.edge.exchange.Outcome;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.insight.OriginError;
import io.neurocache.edge.insight.OriginResponse;
import io.neurocache.edge.insight.StoredCopy;
import io.neurocache.edge.insight.UrlReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the cluster knows of a URL.
 *
 * @param file defines the route; may be empty
 * @param edges the IDs of all nodes that have replied, in order
 * @param holders the IDs of those that say that they have stored a response, in order
 * @param now the time in milliseconds since 1970
 * @param forecast null if prediction does not know the object
 */
record Explanation(
        UrlReport report,
        String file,
        int node,
        Set<Integer> edges,
        Set<Integer> holders,
        long now,
        @Nullable ExplainedForecast forecast) {

    /** The words that fit into 80 columns, or else one word. */
    private static final Pattern LINE = Pattern.compile("\\S.{0,79}(?= |$)|\\S+");

    private static final String INDENT = "    ";

    Explanation {
        // The report knows better about this node.
        holders = new TreeSet<>(holders);
        holders.remove(node);
        holders.addAll(report.copy() == null ? Set.of() : Set.of(node));
        edges = new TreeSet<>(edges);
        edges.addAll(holders);
    }

    Diagnosis diagnosis() {
        return Diagnosis.of(report, now);
    }

    /** Returns the line of the file that defines the route; 0 if it is unknown. */
    int line() {
        return report.route() == null ? 0 : report.route().line();
    }

    /** Returns the fields of the last response that affect caching. */
    Fields shown() {
        StoredCopy copy = report.copy();
        OriginResponse response = report.history().response();
        if (copy != null) {
            return copy.fields();
        }
        return response == null ? Fields.EMPTY : response.fields();
    }

    /** Returns where in origins.yaml the suggested line belongs; empty if it belongs elsewhere. */
    String place() {
        String definition = file + ":" + line();
        return switch (diagnosis().change().target()) {
            case ROUTE -> definition;
            case ROUTES ->
                    report.site() == null
                            ? "before " + definition
                            : definition + ", in the list \"routes:\" of the site";
            case NOTHING, RESPONSE, OPTIONS, SHELL -> "";
        };
    }

    String text() {
        Diagnosis diagnosis = diagnosis();
        Diagnosis.Change change = diagnosis.change();
        List<String> lines = new ArrayList<>();
        lines.add(diagnosis.title() + ": " + report.key());
        lines.addAll(wrapped(diagnosis.text()));
        lines.add("");
        lines.add("  route       " + route());
        lines.addAll(rules(report.route()));
        lines.add("  origin      " + origin());
        if (diagnosis.verdict() != Diagnosis.Verdict.UNKNOWN) {
            lines.add("  decided by  " + decidedBy(diagnosis));
        }
        lines.add("  stored      " + stored());
        lines.add("");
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
            String place = place();
            if (!place.isEmpty()) {
                lines.add(INDENT + "# " + place);
            }
            lines.add(INDENT + change.line());
        }
        List<Outcome> outcomes = report.history().outcomes();
        if (!outcomes.isEmpty()) {
            lines.add("");
            lines.add(requests(outcomes));
        }
        return String.join("\n", lines) + "\n";
    }

    private String route() {
        Route route = report.route();
        if (route == null) {
            return "none matches";
        }
        String where = line() == 0 ? "" : ", " + file + ":" + line();
        return route.pattern()
                + where
                + route.origins().stream()
                        .map(origin -> ", " + origin)
                        .collect(Collectors.joining());
    }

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

    private String origin() {
        OriginError error = report.history().error();
        OriginResponse response = report.history().response();
        if (error != null) {
            return "no response, " + ago(error.timeMillis());
        }
        if (response == null) {
            return "not asked yet through this node";
        }
        long took = response.tookMillis();
        String in = took == OriginResponse.UNKNOWN ? "" : " in " + Diagnosis.duration(took);
        return response.status() + in + ", " + ago(response.timeMillis());
    }

    private String ago(long time) {
        return Diagnosis.duration(Math.max(0, now - time) / 1_000 * 1_000) + " ago";
    }

    private String decidedBy(Diagnosis diagnosis) {
        String value = diagnosis.value(shown());
        if (diagnosis.field().isEmpty()) {
            return "the " + Diagnosis.label(diagnosis.decider());
        }
        boolean isOfRequest = diagnosis.decider() == Diagnosis.Decider.REQUEST;
        return diagnosis.field()
                + (value == null ? "" : ": " + value)
                + (isOfRequest ? ", in the request" : "");
    }

    private String stored() {
        String nodes = holders.stream().map(id -> "n" + id).collect(Collectors.joining(", "));
        @Nullable StoredCopy copy = report.copy();
        if (copy == null) {
            return nodes.isEmpty() ? "no" : "on " + nodes;
        }
        long left = copy.freshness().ttlSeconds(now);
        String time = Diagnosis.duration(Math.abs(left) * 1_000);
        return "on " + nodes + (left < 0 ? ", expired " + time + " ago" : ", fresh for " + time);
    }

    private String requests(List<Outcome> outcomes) {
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
