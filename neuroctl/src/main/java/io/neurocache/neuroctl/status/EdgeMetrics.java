package io.neurocache.neuroctl.status;

import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.ExitCode;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * The values from a node's {@code /metrics.json} that {@code neuroctl status} displays. A value is
 * NaN if it is unavailable, for example because the node denied access.
 *
 * @param requests the number of requests since the node started
 * @param uptimeSeconds the time since the node started
 * @param requestsPerSecond the request rate over the last few minutes
 * @param hitRatio the fraction of requests served from the cache over the last few minutes
 * @param usedRatio the fraction of the cache's storage that is in use
 * @param problems the problems that the node reports
 */
record EdgeMetrics(
        double requests,
        double uptimeSeconds,
        double requestsPerSecond,
        double hitRatio,
        double usedRatio,
        List<Problem> problems) {
    /**
     * A condition that needs an operator's attention. The nodes detect problems themselves, so that
     * the dashboard, alerts and neuroctl all agree.
     *
     * @param id an identifier that is the same on every node that reports the problem
     * @param severity "error" if the problem affects visitors, or "warning" otherwise
     * @param own whether the problem concerns the reporting node itself
     */
    record Problem(String id, String severity, String message, String hint, boolean own) {
        /** Returns a key that is the same for duplicates of this problem. */
        String key() {
            return own ? id + " " + message : id;
        }

        boolean isError() {
            return severity.equals("error");
        }
    }

    /** The ID prefix for warnings about an unresponsive HTTP port. */
    private static final String UNREACHABLE = "metrics:";

    static final EdgeMetrics NONE = unknown();

    /** The result for a node that denied access because it requires a token. */
    private static final EdgeMetrics DENIED =
            unknown(
                    new Problem(
                            "token",
                            "warning",
                            "A token is required to read the nodes' metrics.",
                            "Run neuroctl login to provide a token.",
                            false));

    private static EdgeMetrics unknown(Problem... problems) {
        double none = Double.NaN;
        return new EdgeMetrics(none, none, none, none, none, List.of(problems));
    }

    /**
     * Fetches a node's metrics. If the node does not respond or denies access, the result contains
     * only a warning to that effect.
     */
    static EdgeMetrics fetch(String edge, Io io) {
        if (edge.isEmpty()) {
            return NONE;
        }
        try {
            return of(EdgeClient.ofMember(edge, io).metrics());
        } catch (CommandException e) {
            return e.exitCode() == ExitCode.UNAUTHORIZED ? DENIED : unreachable(edge);
        } catch (IOException e) {
            return unreachable(edge);
        }
    }

    /**
     * Returns a result with a warning that the node did not respond. Without the warning, the node
     * would appear to have no problems.
     */
    private static EdgeMetrics unreachable(String edge) {
        return unknown(
                new Problem(
                        UNREACHABLE + edge,
                        "warning",
                        "Cannot check the node at "
                                + edge
                                + " for problems because its HTTP port is not responding.",
                        "Check that this host and the nodes can reach that port, or raise"
                                + " --timeout.",
                        false));
    }

    static EdgeMetrics of(JsonNode json) throws IOException {
        List<Problem> problems = new ArrayList<>();
        for (JsonNode problem : json.path("problems")) {
            problems.add(AdminJson.read(problem.toString(), Problem.class));
        }
        return new EdgeMetrics(
                Json.number(json, "/cache/requests"),
                Json.number(json, "/node/uptime_s"),
                Json.number(json, "/recent/requests_per_s"),
                Json.number(json, "/recent/hit_ratio"),
                Json.number(json, "/storage/used_bytes") / Json.number(json, "/storage/slab_bytes"),
                problems);
    }

    boolean isDenied() {
        return equals(DENIED);
    }

    /**
     * Returns whether the request for the metrics failed, so that the node's problems are unknown.
     */
    boolean isUnchecked() {
        return isDenied() || problems.stream().anyMatch(each -> each.id().startsWith(UNREACHABLE));
    }

    /**
     * Returns the requests per second since an earlier sample. If that sample is missing or
     * predates a restart, returns the node's recent average instead.
     */
    double requestsSince(EdgeMetrics earlier) {
        boolean isSame = earlier.uptimeSeconds < uptimeSeconds && earlier.requests <= requests;
        return isSame
                ? (requests - earlier.requests) / (uptimeSeconds - earlier.uptimeSeconds)
                : requestsPerSecond;
    }
}
