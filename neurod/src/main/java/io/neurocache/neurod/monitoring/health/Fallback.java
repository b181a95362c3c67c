package io.neurocache.neurod.monitoring.health;

import io.neurocache.edge.model.config.Units;
import io.neurocache.neurod.monitoring.health.Finding.Kind;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The degraded modes in which a node keeps running when one of its components fails. Clients still
 * receive their responses, so a fallback would go unnoticed if the node did not report it. Each
 * fallback is registered with {@link HealthMonitor#watch}.
 */
public enum Fallback {
    NO_SHIELD(
            Kind.SHIELD_MISSING,
            "is fetching from the origin instead of through a shield",
            "Set \"shield\" to the zone nearest to the origin, and keep a node in service there. If"
                    + " each zone should fetch its own copy, set \"shield: off\"."),
    NO_SHARING(
            Kind.ROUTES_DIFFER,
            "is not sharing some pages with its peers",
            "Give all nodes the same origins.yaml, for example with neuroctl config apply."),
    NO_STORING(
            Kind.DISK_SLOW,
            "is forwarding responses without storing them",
            "Check the load on the cache disks, or use faster disks."),
    NO_QUIC(Kind.LIBRARY_MISSING, "cannot use HTTP/3 with visitors or peers", Hints.LIBRARY),
    NO_BROTLI(Kind.LIBRARY_MISSING, "is compressing with gzip only", Hints.LIBRARY),
    NO_IMAGES(
            Kind.LIBRARY_MISSING,
            "is serving images without converting them",
            "Fix this, or set \"images: off\". The node tries again every minute while images are"
                    + " requested, so it needs no restart. The container image has no libvips."),
    NO_MODELS(
            Kind.MODELS_FAILED,
            "cannot use the selected prediction model",
            "Run neuroctl predict status to see which model the node is using instead."),
    NO_PREDICTION(
            Kind.MODELS_FAILED,
            "cannot keep the cache warm",
            "See the node's log for the error, and please report it as a bug."),
    NO_EVICTION_POLICY(
            Kind.EVICTION_FAILED,
            "has fallen back to LRU eviction",
            "The cache keeps working, but its hit ratio may be lower until you restart the node."
                    + " See the node's log for the error, and please report it as a bug."),
    NO_CERTIFICATE(
            Kind.CERTIFICATE_ORDER_FAILED,
            "could not get a certificate",
            "Check that the host's DNS records point to this cluster, that ports 80 and 443 are"
                    + " open, and that the node can connect to the certificate authority."),
    NO_SNAPSHOT(
            Kind.SAVE_FAILED, "cannot write a Raft snapshot, so its log keeps growing", Hints.FILE),
    NO_ARCHIVE(Kind.SAVE_FAILED, "is keeping its event archive in memory only", Hints.FILE),
    NO_HISTORY(Kind.SAVE_FAILED, "is keeping its metrics history in memory only", Hints.FILE),
    NO_EVICTION_MODEL(Kind.SAVE_FAILED, "is keeping its eviction model in memory only", Hints.FILE),
    NO_ACCESS_LOG(Kind.SAVE_FAILED, "cannot write its access log", Hints.FILE);

    /**
     * The number of health checks during which a fallback is still reported after its counter last
     * increased.
     */
    private static final int RECENT_CHECKS = 20;

    private final Kind kind;
    private final String effect;
    private final String hint;

    /** Hints that several fallbacks share. */
    private static final class Hints {
        static final String LIBRARY =
                "The likely cause is a temporary directory that is mounted with noexec. Choose a"
                        + " different directory with NEURO_JAVA_OPTS=-Djava.io.tmpdir=DIRECTORY.";
        static final String FILE = "Check the available disk space and the file's permissions.";
    }

    Fallback(Kind kind, String effect, String hint) {
        this.kind = kind;
        this.effect = effect;
        this.hint = hint;
    }

    Finding finding(int node, String cause) {
        return kind.about(
                "n" + node + "/" + Units.label(this),
                "n%d %s: %s.".formatted(node, effect, cause),
                hint);
    }

    /**
     * Detects a fallback whose only symptom is an increasing counter.
     *
     * @return a supplier for {@link HealthMonitor#watch} that returns {@code cause} if the counter
     *     has increased within the last 20 calls, or an empty string otherwise
     */
    public static Supplier<String> whileGrowing(LongSupplier counter, String cause) {
        return new Supplier<>() {
            private long last = counter.getAsLong();
            private int checksLeft;

            @Override
            public String get() {
                long current = counter.getAsLong();
                checksLeft = current > last ? RECENT_CHECKS : Math.max(0, checksLeft - 1);
                last = current;
                return checksLeft > 0 ? cause : "";
            }
        };
    }
}
