package io.neurocache.neurod.cluster.acme;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Specifies when to order a host's next certificate, unless the {@link OrderQueue} has a reason to
 * do it sooner or later. The plan is stored in the cluster.
 *
 * @param failures the number of failed orders since the last certificate was issued. An order in
 *     progress counts as failed until it succeeds.
 * @param directory the directory URL of the certificate authority (CA). If the operator configures
 *     a different CA, an order is due immediately.
 */
record RenewalPlan(Instant next, int failures, String directory) {
    static final RenewalPlan NONE = new RenewalPlan(Instant.EPOCH, 0, "");

    /**
     * The delay until the next attempt, by how long the attempts have been failing. The early ones
     * leave part of {@link Allowance#FAILURES} for the retries that an operator asks for.
     */
    private static final NavigableMap<Duration, Duration> RETRY_DELAYS =
            new TreeMap<>(
                    Map.of(
                            Duration.ZERO,
                            Duration.ofMinutes(1),
                            Duration.ofSeconds(30),
                            Duration.ofMinutes(4),
                            Duration.ofMinutes(4),
                            Duration.ofMinutes(10),
                            Duration.ofMinutes(14),
                            Duration.ofMinutes(25),
                            Duration.ofHours(6),
                            Duration.ofHours(1),
                            Duration.ofDays(1),
                            Duration.ofHours(6)));

    /**
     * The maximum fraction by which a delay is randomly extended, so that the retries for different
     * hosts are spread out.
     */
    private static final double JITTER = 0.1;

    private static final Duration SHORT_LIFETIME = Duration.ofDays(10);

    /** Truncates the time to whole seconds, which is the precision of the stored form. */
    RenewalPlan {
        next = next.truncatedTo(ChronoUnit.SECONDS);
    }

    /** Parses the output of {@link #text}. Returns {@link #NONE} for an empty string. */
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
        // A retry this far in the future was scheduled with a wrong clock. The certificate could
        // expire before then.
        boolean isTooLate =
                failures > 0 && Times.isFromWrongClock(next.minus(RetryAfter.MAX_DELAY), now);
        return !now.isBefore(next) || isTooLate || !directory.equals(currentDirectory);
    }

    /**
     * Returns the plan to store when an order starts. It schedules a retry in case the order fails.
     *
     * @param since when the current series of attempts began
     */
    RenewalPlan startOrder(
            Instant now, Instant since, String currentDirectory, RandomGenerator random) {
        int count = directory.equals(currentDirectory) ? failures + 1 : 1;
        Duration failing = Duration.between(since, now).abs();
        Duration delay = Objects.requireNonNull(RETRY_DELAYS.floorEntry(failing)).getValue();
        long jitter = (long) (delay.toMillis() * JITTER * random.nextDouble());
        return new RenewalPlan(now.plus(delay).plusMillis(jitter), count, currentDirectory);
    }

    /**
     * Returns a plan that is due no earlier than the given time, as a CA may require after rate
     * limiting an order.
     */
    RenewalPlan notBefore(Instant earliest) {
        return next.isBefore(earliest) ? new RenewalPlan(earliest, failures, directory) : this;
    }

    /**
     * Returns the plan for a newly issued certificate. The certificate is renewed when a third of
     * its lifetime remains, or half if the lifetime is shorter than ten days.
     */
    static RenewalPlan of(X509Certificate certificate, String directory) {
        Instant end = certificate.getNotAfter().toInstant();
        Duration lifetime = Duration.between(certificate.getNotBefore().toInstant(), end);
        int share = lifetime.compareTo(SHORT_LIFETIME) < 0 ? 2 : 3;
        return new RenewalPlan(end.minus(lifetime.dividedBy(share)), 0, directory);
    }

    /**
     * Returns a plan that is due within the CA's suggested renewal window (RFC 9773 §4.2). If this
     * plan falls outside the window, a random time within the window is chosen.
     */
    RenewalPlan within(Instant start, Instant end, RandomGenerator random) {
        if (!next.isBefore(start) && !next.isAfter(end)) {
            return this;
        }
        long seconds = Math.max(1, Duration.between(start, end).toSeconds());
        return new RenewalPlan(start.plusSeconds(random.nextLong(seconds)), failures, directory);
    }
}
