package io.neurocache.neurod.cluster.acme;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * When to order the next certificate of a host. Stored in the cluster, so that neither a restart
 * nor a new leader repeats an order that failed a moment ago.
 *
 * @param failures failed orders since the last certificate. An order in progress counts as one
 * @param directory the authority; another one is asked at once
 */
record RenewalPlan(Instant next, int failures, String directory) {
    static final RenewalPlan NONE = new RenewalPlan(Instant.EPOCH, 0, "");

    /** Authorities allow few failures: Let's Encrypt five an hour for a host. */
    private static final List<Duration> RETRY_DELAYS =
            List.of(
                    Duration.ofMinutes(1),
                    Duration.ofMinutes(5),
                    Duration.ofMinutes(15),
                    Duration.ofHours(1),
                    Duration.ofHours(6));

    /** Delays are prolonged by up to a tenth, so that many hosts do not retry at once. */
    private static final double JITTER = 0.1;

    private static final Duration SHORT_LIFETIME = Duration.ofDays(10);

    /** Drops fractions of a second, which are not stored. */
    RenewalPlan {
        next = next.truncatedTo(ChronoUnit.SECONDS);
    }

    /** Reads the output of {@link #text}; an empty text gives {@link #NONE}. */
    static RenewalPlan parse(String text) {
        String[] parts = text.split(" ", 3);
        return parts.length == 3
                ? new RenewalPlan(
                        Instant.ofEpochSecond(Long.parseLong(parts[0])),
                        Integer.parseInt(parts[1]),
                        parts[2])
                : NONE;
    }

    String text() {
        return next.getEpochSecond() + " " + failures + " " + directory;
    }

    boolean isDue(Instant now, String currentDirectory) {
        return !now.isBefore(next) || !directory.equals(currentDirectory);
    }

    /** Returns the plan for the case that the order which starts now fails. */
    RenewalPlan startOrder(Instant now, String currentDirectory, RandomGenerator random) {
        int count = directory.equals(currentDirectory) ? failures + 1 : 1;
        Duration delay = RETRY_DELAYS.get(Math.min(count, RETRY_DELAYS.size()) - 1);
        long jitter = (long) (delay.toMillis() * JITTER * random.nextDouble());
        return new RenewalPlan(now.plus(delay).plusMillis(jitter), count, currentDirectory);
    }

    /** Returns this plan with a later time, if the authority requests that. */
    RenewalPlan notBefore(Instant earliest) {
        return next.isBefore(earliest) ? new RenewalPlan(earliest, failures, directory) : this;
    }

    /**
     * Returns the plan for a new certificate: with a third of its lifetime left, or half of a short
     * one.
     */
    static RenewalPlan of(X509Certificate certificate, String directory) {
        Instant end = certificate.getNotAfter().toInstant();
        Duration lifetime = Duration.between(certificate.getNotBefore().toInstant(), end);
        int share = lifetime.compareTo(SHORT_LIFETIME) < 0 ? 2 : 3;
        return new RenewalPlan(end.minus(lifetime.dividedBy(share)), 0, directory);
    }

    /**
     * Returns a plan within the window that the authority suggests (RFC 9773 §4.2): this one, or
     * one with a random time.
     */
    RenewalPlan within(Instant start, Instant end, RandomGenerator random) {
        if (!next.isBefore(start) && !next.isAfter(end)) {
            return this;
        }
        long seconds = Math.max(1, Duration.between(start, end).toSeconds());
        return new RenewalPlan(start.plusSeconds(random.nextLong(seconds)), failures, directory);
    }
}
