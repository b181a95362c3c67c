package io.neurocache.neurod.health;

import io.neurocache.edge.Edge;
import io.neurocache.edge.address.HostMap;
import io.neurocache.edge.tls.ServerCertificate;
import io.neurocache.neurod.health.Finding.Kind;
import io.neurocache.neurod.health.Problem.Severity;
import io.neurocache.raft.auth.ClusterTls;
import io.neurocache.raft.auth.PortSecurity;
import java.io.IOException;
import java.nio.file.FileStore;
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
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks what a node needs besides its cluster and its origins: disk, certificates and the access
 * log.
 */
public final class NodeCheck {
    private static final Logger LOG = LoggerFactory.getLogger(NodeCheck.class);

    /** With less, the Raft log gets no new segment, and writes are rejected soon. */
    private static final long MIN_FREE_BYTES = 128 << 20;

    /**
     * A certificate is reported this long before it expires, or for the last eighth of its validity
     * if that is shorter. Automatic renewals happen earlier.
     */
    private static final Duration EXPIRES_SOON = Duration.ofDays(7);

    /** The disk and the certificates are checked at every tenth call. */
    private static final int PERIOD = 10;

    private final Edge edge;
    private final Supplier<PortSecurity> security;
    private final Path data;
    private final LongSupplier droppedLogLines;

    /** The last findings about disk and certificates, which are repeated between checks. */
    private final List<Finding> slow = new ArrayList<>();

    private final Set<Path> loggedDisks = new HashSet<>();
    private long droppedLines;
    private int calls;

    /**
     * Creates a check.
     *
     * @param security returns the certificate for connections between nodes
     * @param data the data directory
     */
    public NodeCheck(
            Edge edge, Supplier<PortSecurity> security, Path data, LongSupplier droppedLogLines) {
        this.edge = edge;
        this.security = security;
        this.data = data;
        this.droppedLogLines = droppedLogLines;
    }

    void run(List<Finding> findings) {
        if (calls++ % PERIOD == 0) {
            slow.clear();
            disk(slow);
            edge.checkDisks();

            certificates(edge, security.get())
                    .forEach((name, each) -> certificate(slow, name, each, Instant.now()));
        }
        findings.addAll(slow);
        edge.diskFailures()
                .forEach((file, reason) -> {
                    String message = file + " is not used: " + reason + ".";
                    if (loggedDisks.add(file)) {
                        LOG.warn("{}", message);
                    }
                    findings.add(
                            Kind.DISK_FAILED.about(
                                    file.toString(),
                                    message,
                                    "Mount, repair or replace the disk, or free space on it."
                                            + " Then restart neurod."));
                });
        accessLog(findings, droppedLogLines.getAsLong());
    }

    private void disk(List<Finding> found) {
        try {
            FileStore disk = Files.getFileStore(data);
            if (!Files.isWritable(data)) {
                found.add(
                        Kind.DISK_READ_ONLY.about(
                                data.toString(),
                                "The data directory cannot be written.",
                                "Check the disk: Linux makes it read-only after errors."));
            } else if (disk.getUsableSpace() < MIN_FREE_BYTES) {
                found.add(
                        Kind.DISK_FULL.about(
                                data.toString(),
                                "The disk is almost full. Pages are served; purges and writes may"
                                        + " fail.",
                                "Free some space, or use a larger disk."));
            }
        } catch (IOException e) {
            found.add(
                    Kind.DISK_READ_ONLY.about(
                            data.toString(),
                            "The data directory cannot be read: " + e.getMessage() + ".",
                            "Check whether its disk is mounted."));
        }
    }

    /** Returns the certificates in use: "node", "raft" if it is from a file, and those of hosts. */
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
        found.add(
                new Finding(
                        Kind.CERTIFICATE_EXPIRING,
                        isExpired ? Severity.ERROR : Severity.WARNING,
                        host,
                        0,
                        "The certificate "
                                + (isExpired ? "expired on " : "expires on ")
                                + end.toString().substring(0, 10)
                                + ".",
                        "Renew it and reload neurod. With acme, the log says why that failed."));
    }

    private void accessLog(List<Finding> findings, long dropped) {
        long lines = dropped - droppedLines;
        droppedLines = dropped;
        if (lines > 0) {
            findings.add(
                    new Finding(
                            Kind.ACCESS_LOG_DROPPING,
                            Severity.WARNING,
                            "",
                            lines,
                            "The access log loses lines because its disk is too slow.",
                            "Write it to another disk: --access-log."));
        }
    }
}
