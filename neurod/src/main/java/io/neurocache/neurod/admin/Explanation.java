package io.neurocache.neurod.admin;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.insight.OriginResponse;
import io.neurocache.edge.insight.StoredCopy;
import io.neurocache.edge.insight.UrlReport;
import io.neurocache.neurod.config.Origins;
import io.neurocache.predict.warm.Forecast;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What the cluster knows of a URL.
 *
 * @param file defines the route; may be empty
 * @param node the ID of this node
 * @param edges the IDs of all nodes that have replied, in order
 * @param holders the IDs of those that have stored a response, in order
 * @param now the time in milliseconds since 1970
 * @param forecast null if prediction does not know the object
 */
record Explanation(
        UrlReport report,
        Diagnosis diagnosis,
        String file,
        int node,
        Set<Integer> edges,
        Set<Integer> holders,
        long now,
        @Nullable ExplainedForecast forecast) {

    /**
     * Explains a report.
     *
     * @param reported the edges that say that they have stored a response. This node knows better
     *     about itself
     */
    static Explanation of(
            UrlReport report,
            Origins origins,
            int node,
            Set<Integer> edges,
            Set<Integer> reported,
            long now) {
        Set<Integer> holders = new TreeSet<>(reported);
        if (report.copy() == null) {
            holders.remove(node);
        } else {
            holders.add(node);
        }
        Set<Integer> all = new TreeSet<>(edges);
        all.addAll(holders);
        return new Explanation(
                report, Diagnosis.of(report, now), origins.file(), node, all, holders, now, null);
    }

    Explanation with(Forecast known) {
        return new Explanation(
                report, diagnosis, file, node, edges, holders, now, ExplainedForecast.of(known));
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
        return switch (diagnosis.change().target()) {
            case ROUTE -> definition;
            case ROUTES ->
                    report.site() == null
                            ? "before " + definition
                            : definition + ", in the list \"routes:\" of the site";
            case NOTHING, RESPONSE, OPTIONS, SHELL -> "";
        };
    }
}
