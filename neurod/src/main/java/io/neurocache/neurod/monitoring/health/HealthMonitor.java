package io.neurocache.neurod.monitoring.health;

import io.neurocache.base.DiskSpace;
import io.neurocache.base.Plural;
import io.neurocache.cluster.server.ClusterServer;
import io.neurocache.edge.Edge;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.Units;
import io.neurocache.edge.model.tls.ServerCertificate;
import io.neurocache.neurod.config.AddressFormat;
import io.neurocache.neurod.config.Origins;
import io.neurocache.neurod.monitoring.events.NodeEvents;
import io.neurocache.neurod.monitoring.health.Finding.Kind;
import io.neurocache.neurod.monitoring.health.Problem.Severity;
import io.neurocache.neurod.monitoring.health.ProblemTracker.Change;
import io.neurocache.raft.auth.ClusterTls;
import io.neurocache.raft.auth.PortSecurity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs all of a node's health checks, publishes the problems they find as {@code alert} events, and
 * records them as incidents in the event archive. It checks the disks, certificates, access log and
 * configuration itself, and delegates the remaining checks to other classes in this package.
 *
 * <p>{@link #check} and {@link #checkDataDirectory} are called by the {@link Watchdog}. The other
 * methods are thread-safe.
 */
public final class HealthMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);

    /**
     * The amount of free space below which the disk is reported as full. At that point, the Raft
     * log cannot allocate a new segment and will soon reject writes.
     */
    private static final long MIN_FREE_BYTES = 128 << 20;

    /**
     * How far in advance to warn that a certificate will expire. For short-lived certificates, this
     * time is capped at one eighth of the validity period, so that automatic renewal is due before
     * the warning.
     */
    private static final Duration EXPIRES_SOON = Duration.ofDays(7);

    /** How many faulty rules or files a problem names. The log has them all. */
    private static final int MAX_NAMED = 5;

    /** The interval at which the cache disks, event loops and certificates are checked. */
    private static final int PERIOD_SECONDS = 10;

    /**
     * The kinds of problems that this class logs. Logging the other kinds is left to the code that
     * detects them.
     */
    private static final Set<String> LOGGED =
            Stream.of(
                            Kind.THREAD_STALLED,
                            Kind.DISK_STALLED,
                            Kind.DISK_SLOW,
                            Kind.DISK_FAILED,
                            Kind.FENCED,
                            Kind.CLOCK,
                            Kind.NODE_UNREACHABLE,
                            Kind.PEER_UNREACHABLE,
                            Kind.ROUTES_DIFFER,
                            Kind.NODE_REFUSED,
                            Kind.PAGE_INCOMPLETE,
                            Kind.RANDOM_VALUE,
                            Kind.PURGE_REFUSED,
                            Kind.PAGE_PERSONALIZED,
                            Kind.ONLY_MEMBER)
                    .map(Kind::text)
                    .collect(Collectors.toUnmodifiableSet());

    private final Edge edge;
    private final NodeEvents events;
    private final ClusterServer raft;

    private final CheckRunner checks = new CheckRunner();
    private final ProblemTracker tracker;
    private final TrafficCheck traffic;
    private final ClusterHealth cluster;
    private final InternalErrors internalErrors;
    private final Map<Fallback, Supplier<String>> fallbacks = new ConcurrentHashMap<>();
    private final UploadCheck uploads = new UploadCheck();
    private final Path data;
    private final LongSupplier droppedLogLines;

    /**
     * The latest findings of the checks that run only once per {@link #PERIOD_SECONDS}. They are
     * reused until those checks run again.
     */
    private final List<Finding> slow = new ArrayList<>();

    private volatile List<Finding> dataDirectoryFindings = List.of();
    private long droppedLines;
    private final Interval slowChecks = new Interval();

    private volatile Reload reload = new Reload("", System.currentTimeMillis());
    private volatile List<String> listenProblems = List.of();
    private volatile List<String> certificateProblems = List.of();
    private volatile List<String> rulesThatCannotMatch = List.of();
    private volatile List<String> unusableFiles = List.of();
    private volatile boolean isOpen;
    private volatile String backupError = "";

    /**
     * The result of the last configuration reload.
     *
     * @param error the error message, or an empty string if the reload succeeded
     * @param succeededMillis the time of the last successful reload in milliseconds since the
     *     epoch, or the node's start time if there has been no such reload
     */
    public record Reload(String error, long succeededMillis) {}

    /**
     * Creates a monitor, which reports no problems until {@link #check} is called.
     *
     * @param data the node's data directory
     * @param droppedLogLines supplies the total number of access log lines dropped so far
     * @param addresses how problems name a client, because they are logged and archived
     */
    public HealthMonitor(
            Edge edge,
            ClusterServer raft,
            NodeEvents events,
            ClusterHealth cluster,
            InternalErrors internalErrors,
            Path data,
            LongSupplier droppedLogLines,
            AddressFormat addresses) {
        this.edge = edge;
        this.events = events;
        this.raft = raft;
        this.tracker = new ProblemTracker(this::publish);
        this.traffic = new TrafficCheck(edge, addresses);
        this.cluster = cluster;
        this.internalErrors = internalErrors;
        this.data = data;
        this.droppedLogLines = droppedLogLines;
    }

    private void publish(Problem problem, Change change) {
        events.bus().publish(problem.alert(Units.label(change)));
        if (LOGGED.contains(problem.kind()) && change == Change.STARTED) {
            LOG.warn("{} {}", problem.message(), problem.hint());
        } else if (LOGGED.contains(problem.kind()) && change == Change.ENDED) {
            LOG.info("problem {} has been resolved", problem.id());
        }
    }

    /** Returns the component that checks this node's threads and the cluster. */
    public ClusterHealth cluster() {
        return cluster;
    }

    /**
     * Registers a fallback, which is reported as a problem for as long as it is active.
     *
     * @param cause supplies the reason why the fallback is active, or an empty string if it is not.
     *     The supplier is called during each check and must not block.
     */
    public void watch(Fallback fallback, Supplier<String> cause) {
        fallbacks.put(fallback, cause);
    }

    /**
     * Checks that the data directory is writable and has enough free space. This method may block
     * on disk I/O.
     */
    public void checkDataDirectory() {
        List<Finding> found = new ArrayList<>();
        checks.run("data-directory", found, () -> disk(found));
        dataDirectoryFindings = found;
    }

    /**
     * Runs all checks that do not need disk I/O and updates the list of problems. Call this method
     * from a single thread, once a second unless the node is idle.
     */
    public void check() {
        List<Finding> findings = new ArrayList<>();
        Set<String> ended = new HashSet<>();
        checks.run("cluster", findings, () -> cluster.check(findings, ended));
        checks.run("traffic", findings, () -> traffic.run(findings, ended));
        fallbacks.forEach((fallback, cause) ->
                checks.run(
                        Units.label(fallback),
                        findings,
                        () -> fallback(findings, fallback, cause.get())));
        checks.run(
                "log",
                findings,
                () -> internalErrors.check(findings, raft.status().node(), cluster.uptimeMillis()));
        checks.run("uploads", findings, () -> uploads(findings));
        resources(findings);
        checks.run("configuration", findings, () -> configuration(findings, ended));
        if (!findings.isEmpty()) {
            events.activity().record();
        }
        tracker.update(findings, ended, cluster.uptimeMillis(), System.currentTimeMillis());
        events.archive().problems(problems().stream().map(Problem::ongoing).toList());
    }

    private void fallback(List<Finding> findings, Fallback fallback, String cause) {
        if (!cause.isEmpty()) {
            findings.add(fallback.finding(raft.status().node(), cause));
        }
    }

    private void uploads(List<Finding> findings) {
        uploads.run(findings, edge.uploads(), edge.counters().uploadsLost.sum(), System.nanoTime());
    }

    private void configuration(List<Finding> findings, Set<String> ended) {
        String error = reload.error();
        if (error.isEmpty()) {
            ended.add(Finding.id(Kind.RELOAD_FAILED, ""));
        } else if (!isOpen) {
            String message =
                    "n%d cannot serve its sites: %s.".formatted(raft.status().node(), error);
            findings.add(
                    Kind.RELOAD_FAILED
                            .of(
                                    message,
                                    "Fix the cause on that node, or change the configuration. The"
                                            + " node retries on its own.")
                            .as(Severity.ERROR));
        } else {
            findings.add(
                    Kind.RELOAD_FAILED.of(
                            "Reload failed: " + error + ".",
                            "Fix the configuration and reload again. The previous configuration is"
                                    + " still active."));
        }
        rules(findings, ended);
        files(findings, ended);
        List<String> closed = listenProblems;
        if (closed.isEmpty()) {
            ended.add(Finding.id(Kind.LISTEN_FAILED, ""));
        } else {
            findings.add(
                    Kind.LISTEN_FAILED.of(
                            "A site's port is not open: " + named(closed) + ".",
                            "Free the port or change the listen setting. The rest of the"
                                    + " configuration is active."));
        }
        List<String> unusable = certificateProblems;
        if (unusable.isEmpty()) {
            ended.add(Finding.id(Kind.CERTIFICATE_UNUSABLE, ""));
        } else {
            findings.add(
                    Kind.CERTIFICATE_UNUSABLE.of(
                            "A certificate cannot be loaded, so " + unusable.getFirst() + ".",
                            "Fix the certificate or key file. The node retries every 30 seconds."));
        }
        if (!backupError.isEmpty()) {
            findings.add(
                    Kind.BACKUP_FAILED.of(
                            "The daily snapshot was not saved: " + backupError + ".",
                            "Free up some space or choose another --snapshot-dir."));
        }
    }

    private void rules(List<Finding> findings, Set<String> ended) {
        List<String> rules = rulesThatCannotMatch;
        if (rules.isEmpty()) {
            ended.add(Finding.id(Kind.RULE_CANNOT_MATCH, ""));
            return;
        }
        findings.add(
                Kind.RULE_CANNOT_MATCH.of(
                        "%s cannot match, so the settings there may protect nothing: %s."
                                .formatted(Plural.of(rules.size(), "rule"), named(rules)),
                        "Correct the node's --origins file. If it has none, use neuroctl site set,"
                                + " or edit the output of neuroctl config view and activate it"
                                + " with neuroctl config apply."));
    }

    private void files(List<Finding> findings, Set<String> ended) {
        List<String> files = unusableFiles;
        if (files.isEmpty()) {
            ended.add(Finding.id(Kind.FILE_UNUSABLE, ""));
        } else {
            findings.add(
                    Kind.FILE_UNUSABLE.of(
                            "On n%d, %s.".formatted(raft.status().node(), named(files)),
                            "Repair the file on that node, which then uses it within seconds."));
        }
    }

    private static String named(List<String> all) {
        String first = all.stream().limit(MAX_NAMED).collect(Collectors.joining("; "));
        return all.size() > MAX_NAMED
                ? first + "; and " + (all.size() - MAX_NAMED) + " more"
                : first;
    }

    private void resources(List<Finding> findings) {
        if (slowChecks.isDue(PERIOD_SECONDS)) {
            slow.clear();
            checks.run("event-loops", slow, edge::pingLoops);
            checks.run("disks", slow, edge::checkDisks);
            checks.run("certificates", slow, this::expiringCertificates);
        }
        findings.addAll(slow);
        findings.addAll(dataDirectoryFindings);
        checks.run("disks", findings, () -> cacheDisks(findings));
        checks.run("access-log", findings, () -> accessLog(findings, droppedLogLines.getAsLong()));
    }

    private void expiringCertificates() {
        certificates(edge, raft.security())
                .forEach((name, each) -> certificate(slow, name, each, Instant.now()));
    }

    private void cacheDisks(List<Finding> findings) {
        for (Path file : edge.stalledDisks()) {
            String message =
                    "The disk that holds %s on n%d is stalled, so new responses are not stored there."
                            .formatted(file, raft.status().node());
            findings.add(
                    Kind.DISK_STALLED.about(
                            file.toString(),
                            message,
                            "Look for disk errors with dmesg and check whether a backup has frozen"
                                    + " the file system."));
        }
        edge.diskFailures().forEach((file, reason) -> findings.add(diskFailed(file, reason)));
    }

    private static Finding diskFailed(Path file, String reason) {
        String message = file + " is not being used: " + reason + ".";

        String hint =
                "Mount, repair or replace the disk, or free up space on it. Then restart neurod.";
        return Kind.DISK_FAILED.about(file.toString(), message, hint);
    }

    private void disk(List<Finding> found) {
        String name = data.toString();
        try {
            long usableBytes = DiskSpace.usableBytes(data);
            if (!Files.isWritable(data)) {
                String hint =
                        "Check the disk, because Linux remounts a file system read-only after I/O"
                                + " errors.";
                found.add(
                        Kind.DISK_READ_ONLY.about(
                                name, "The data directory is not writable.", hint));
            } else if (usableBytes < MIN_FREE_BYTES) {
                String message =
                        "The disk is almost full. Pages are still served, but purges and writes may"
                                + " fail.";
                found.add(
                        Kind.DISK_FULL.about(
                                name, message, "Free up some space or use a larger disk."));
            }
        } catch (IOException e) {
            String message = "The data directory cannot be read: " + e.getMessage() + ".";
            found.add(
                    Kind.DISK_READ_ONLY.about(
                            name,
                            message,
                            "Check whether the disk that holds the data directory is mounted."));
        }
    }

    /**
     * Returns the certificates in use, keyed by name. The name is "node" for the node's own
     * certificate, "raft" for a Raft certificate loaded from a file, and the host name for a site's
     * certificate.
     */
    public static Map<String, X509Certificate> certificates(Edge edge, PortSecurity security) {
        Map<String, X509Certificate> all = new LinkedHashMap<>();
        all.put("node", edge.certificates().own().leaf());
        ClusterTls tls = security.tls();
        if (tls != null) {
            tls.certificate().ifPresent(certificate -> all.put("raft", certificate));
        }
        HostMap<ServerCertificate> sites = edge.certificates().sites();
        if (sites != null) {
            for (String host : sites.hosts()) {
                all.put(host, Objects.requireNonNull(sites.find(host)).leaf());
            }
        }
        return all;
    }

    static void certificate(
            List<Finding> found, String host, X509Certificate certificate, Instant now) {
        Instant end = certificate.getNotAfter().toInstant();
        Duration validity = Duration.between(certificate.getNotBefore().toInstant(), end);
        Duration part = validity.dividedBy(8);
        Duration soon = part.compareTo(EXPIRES_SOON) < 0 ? part : EXPIRES_SOON;
        if (now.isBefore(end.minus(soon))) {
            return;
        }
        boolean isExpired = now.isAfter(end);
        String message =
                "The certificate for %s %s on %.10s."
                        .formatted(host, isExpired ? "expired" : "expires", end);
        String hint =
                "Renew the certificate and reload neurod. If you use ACME, the log shows why the"
                        + " automatic renewal failed.";
        Finding finding = Kind.CERTIFICATE_EXPIRING.about(host, message, hint);
        found.add(isExpired ? finding.as(Severity.ERROR) : finding);
    }

    private void accessLog(List<Finding> findings, long dropped) {
        long lines = dropped - droppedLines;
        droppedLines = dropped;
        if (lines > 0) {
            String message = "The access log is dropping lines because its disk is too slow.";
            String hint = "Use --access-log to write the log to a faster disk.";
            findings.add(Kind.ACCESS_LOG_DROPPING.of(message, hint).times(lines));
        }
    }

    /** Returns the current problems, most severe first. */
    public List<Problem> problems() {
        return tracker.problems();
    }

    /**
     * Returns the {@code origin-failing} problem for the given origin, or null if the origin is not
     * failing.
     */
    public @Nullable Problem problemOf(OriginAddress origin) {
        return tracker.find(Finding.id(Kind.ORIGIN_FAILING, origin.toString()));
    }

    /**
     * Records the active configuration, so that problems can name its faulty rules, its unusable
     * files and the latest change.
     */
    public void activated(Origins configuration) {
        rulesThatCannotMatch = configuration.rulesThatCannotMatch();
        unusableFiles = configuration.files().problems();
        traffic.activated(configuration.text(), Instant.now());
    }

    public Reload reload() {
        return reload;
    }

    /** Records an error message for each of the sites' ports that cannot be opened. */
    public void listenersOpened(List<String> problems) {
        listenProblems = problems;
    }

    /** Records a successful configuration reload. */
    public void reloaded() {
        reload = new Reload("", System.currentTimeMillis());
    }

    /**
     * Records the result of loading the certificates.
     *
     * @param problems an error message for each certificate that could not be loaded
     */
    public void certificatesLoaded(List<String> problems) {
        certificateProblems = problems;
    }

    /**
     * Records that the node has started serving its sites. From now on, a failed reload is a
     * warning instead of an error, because the previous configuration stays active.
     */
    public void opened() {
        isOpen = true;
    }

    /**
     * Records the result of saving the daily snapshot.
     *
     * @param error the error message, or an empty string if the snapshot was saved
     */
    public void backedUp(String error) {
        backupError = error;
    }

    /**
     * Records a failed configuration reload. The error is reported as a problem until a reload
     * succeeds.
     */
    public void reloadFailed(String error) {
        events.activity().record();
        reload = new Reload(error, reload.succeededMillis());
    }
}
