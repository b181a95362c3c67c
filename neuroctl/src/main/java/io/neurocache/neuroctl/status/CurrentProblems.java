package io.neurocache.neuroctl.status;

import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.neuroctl.status.EdgeMetrics.Problem;
import io.neurocache.neuroctl.status.Health.Node;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Filters out reported problems that are contradicted by the members' current status. This matters
 * because a node keeps reporting a problem for ten seconds after it is resolved, and following an
 * outdated hint could destroy data.
 */
record CurrentProblems(Health health) {
    /**
     * Returns the problems that are still current. A problem reported by several nodes is listed
     * only once, with the highest severity that any of them reports.
     */
    List<Problem> all() {
        Map<String, Problem> distinct = new LinkedHashMap<>();
        for (Node node : health.nodes()) {
            for (Problem problem : node.edge().problems()) {
                if (isCurrent(problem, node)) {
                    distinct.merge(
                            problem.key(), reword(problem, node), CurrentProblems::moreSevere);
                }
            }
        }
        return List.copyOf(distinct.values());
    }

    private static Problem moreSevere(Problem first, Problem second) {
        return second.isError() && !first.isError() ? second : first;
    }

    private boolean isCurrent(Problem problem, Node reporter) {
        Optional<Node> subject = subject(problem);
        boolean hasData = subject.filter(node -> !node.lacksData()).isPresent();
        if (health.isSplit()) {
            // Hide node-specific problems when the nodes belong to different clusters, because each
            // side would blame the other. The health summary already reports the real cause.
            return !(problem.own() && problem.id().equals(kind(problem))) && subject.isEmpty();
        }
        return switch (kind(problem)) {
            case "lost-disk" -> reporter.hasRole(NodeStatus.LOST_DISK);
            case "removed" -> reporter.hasRole(NodeStatus.REMOVED);
            case "repairing" -> reporter.hasRole(NodeStatus.REPAIRING);
            case "only-member" ->
                    health.nodes().stream()
                            .allMatch(node -> node.equals(reporter) || health.isOutside(node));
            case "no-leader" ->
                    health.leader().isEmpty()
                            && !reporter.hasRole(NodeStatus.LOST_DISK)
                            && reporter.status().filter(NodeStatus::hasLeader).isEmpty();
            case "node-down" ->
                    !reporter.hasRole(NodeStatus.LOST_DISK)
                            && !health.isOutside(reporter)
                            && hasData;
            case "node-rejected" -> hasData && !health.areMembersHealthy();
            case "replica-lagging" -> subject.filter(health::isLagging).isPresent();
            default -> true;
        };
    }

    private Problem reword(Problem problem, Node reporter) {
        if (problem.own() && !problem.message().startsWith(reporter.name())) {
            String names =
                    health.names(node ->
                            node.edge().problems().stream()
                                            .map(Problem::key)
                                            .anyMatch(problem.key()::equals)
                                    && isCurrent(problem, node));
            String message = names + ": " + problem.message();
            return new Problem(problem.id(), problem.severity(), message, problem.hint(), true);
        }
        Optional<Node> running = subject(problem).filter(node -> node.status().isPresent());
        if (kind(problem).equals("node-down") && running.isPresent()) {
            // Downgrade the problem to a warning, because either the node has just come back or
            // only the network between the two nodes is broken.
            return new Problem(
                    problem.id(),
                    "warning",
                    "%s is running, but %s was recently unable to reach it."
                            .formatted(running.get().name(), reporter.name()),
                    "If this persists, check the network between them.",
                    false);
        }
        return problem;
    }

    private static String kind(Problem problem) {
        return problem.id().split(":", 2)[0];
    }

    private Optional<Node> subject(Problem problem) {
        return health.nodes().stream()
                .filter(node -> problem.id().endsWith(":" + node.name()))
                .findFirst();
    }
}
