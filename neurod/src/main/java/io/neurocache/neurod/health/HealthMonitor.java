package io.neurocache.neurod.health;

import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.edge.Edge;
import io.neurocache.edge.address.OriginAddress;
import io.neurocache.neurod.events.NodeEvents;
import io.neurocache.neurod.health.Finding.Kind;
import io.neurocache.neurod.health.Problem.Severity;
import io.neurocache.neurod.health.ProblemTracker.Change;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the problems of a node and publishes them as {@code alert} events and incidents.
 *
 * <p>{@link #check} is confined to the event bus thread; the rest is safe from any thread.
 */
public final class HealthMonitor {
    private final NodeEvents events;
    private final ClusterAccess raft;

    private final ProblemTracker tracker;
    private final TrafficCheck traffic;
    private final ClusterCheck members;
    private final NodeCheck node;
    private volatile Reload reload;
    private volatile boolean needsRestart;
    private volatile boolean isOpen;
    private volatile String backupError = "";

    /**
     * The last reload of the configuration.
     *
     * @param error empty if it succeeded
     * @param succeededMillis when the last successful one was, or the start of the node, since 1970
     */
    public record Reload(String error, long succeededMillis) {}

    public HealthMonitor(
            Edge edge,
            ClusterAccess raft,
            NodeEvents events,
            ClusterCheck members,
            NodeCheck node) {
        this.events = events;
        this.raft = raft;

        this.tracker = new ProblemTracker(this::publish);
        this.traffic = new TrafficCheck(edge);
        this.members = members;
        this.node = node;
        this.reload = new Reload("", System.currentTimeMillis());
    }

    private void publish(Problem problem, Change change) {
        events.bus().publish(problem.alert(change.name().toLowerCase(Locale.ROOT)));
    }

    /** Runs all checks. To be called every second, on the event bus thread. */
    public void check(long nowNanos) {
        List<Finding> findings = new ArrayList<>();
        Set<String> ended = new HashSet<>();
        traffic.run(findings, ended);
        var absent = new ClusterCheck.Absent(events.projection().unreachable(), raft.rejections());
        members.run(findings, raft.status(), absent, nowNanos);
        node.run(findings);
        String error = reload.error();
        if (error.isEmpty()) {
            ended.add(Finding.id(Kind.RELOAD_FAILED, ""));
        } else if (!isOpen) {
            findings.add(
                    new Finding(
                            Kind.RELOAD_FAILED,
                            Severity.ERROR,
                            "",
                            0,
                            "A node serves no sites: " + error + ".",
                            "neuroctl logs shows which one."));
        } else {
            findings.add(
                    Kind.RELOAD_FAILED.of(
                            "Reload failed: " + error,
                            "Correct the configuration and reload again. The old one is active."));
        }
        if (needsRestart) {
            findings.add(
                    Kind.RESTART_NEEDED.of(
                            "The listeners of the sites differ from the configuration.",
                            "Restart this node."));
        } else {
            ended.add(Finding.id(Kind.RESTART_NEEDED, ""));
        }
        if (!backupError.isEmpty()) {
            findings.add(
                    Kind.BACKUP_FAILED.of(
                            "The daily snapshot was not saved: " + backupError + ".",
                            "Free some space, or choose another --snapshot-dir."));
        }
        tracker.update(findings, ended, System.currentTimeMillis());
        events.archive().problems(problems().stream().map(each -> each.alert("changed")).toList());
    }

    /** Returns the current problems, the worst first. */
    public List<Problem> problems() {
        return tracker.problems();
    }

    /** Returns the problem of an origin, or null. */
    public @Nullable Problem problemOf(OriginAddress origin) {
        String id = Finding.id(Kind.ORIGIN_FAILING, origin.toString());
        for (Problem problem : tracker.problems()) {
            if (problem.id().equals(id)) {
                return problem;
            }
        }
        return null;
    }

    /** Returns the last reload of the configuration. */
    public Reload reload() {
        return reload;
    }

    /** The configuration was reloaded, perhaps with listeners that only a restart opens. */
    public void reloaded(boolean hasOtherListeners) {
        needsRestart = hasOtherListeners;
        reload = new Reload("", System.currentTimeMillis());
    }

    /** The node has begun to serve its sites. Until then a failed reload is an error. */
    public void opened() {
        isOpen = true;
    }

    /** The daily snapshot was saved, unless the error is not empty. */
    public void backedUp(String error) {
        backupError = error;
    }

    /** The configuration could not be reloaded, so the old one remains active. */
    public void reloadFailed(String error) {
        reload = new Reload(error, reload.succeededMillis());
    }
}
