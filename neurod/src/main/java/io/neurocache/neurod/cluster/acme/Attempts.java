package io.neurocache.neurod.cluster.acme;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * What the cluster remembers about a host's unsuccessful attempts at one certificate authority
 * (CA). It is deleted when a certificate is installed.
 *
 * @param changed when this record was last changed
 * @param occasion the occasion of the latest attempt
 * @param since when the first attempt on that occasion began
 * @param order the order that the next attempt continues, or null if it places a new one
 * @param reason why the latest attempt failed, or an empty string if it has not ended
 */
record Attempts(
        Instant changed,
        Occasion occasion,
        Instant since,
        Limits limits,
        @Nullable OpenOrder order,
        String reason) {
    static final Attempts NONE =
            new Attempts(Instant.EPOCH, new Occasion("", ""), Instant.EPOCH, Limits.NONE, null, "");

    private static final int FIELDS = 9;
    private static final int MAX_REASON_CHARS = 1_000;

    /**
     * The things whose change makes a failed order due again. Both are only compared with their
     * earlier values, so they do not depend on any node's clock.
     *
     * @param site a digest of the settings of the host's site and of ACME
     * @param request a random value, which every start and reload of a node replaces
     */
    record Occasion(String site, String request) {}

    /**
     * What delays the next attempt on any occasion.
     *
     * @param notBefore the end of the CA's {@code Retry-After}
     * @param failures the state of {@link Allowance#FAILURES}
     * @param failuresInARow the state of {@link Allowance#FAILURES_IN_A_ROW}
     */
    record Limits(Instant notBefore, Instant failures, Instant failuresInARow) {
        static final Limits NONE = new Limits(Instant.EPOCH, Instant.EPOCH, Instant.EPOCH);

        /** Returns the time from which the host's earlier failures allow a new order. */
        Instant nextOrder() {
            return Times.latest(
                    Allowance.FAILURES.availableAt(failures, 0),
                    Allowance.FAILURES_IN_A_ROW.availableAt(failuresInARow, 0));
        }
    }

    /** Parses the output of {@link #text}, or an empty string. */
    static Attempts parse(String text, Instant now) {
        String[] parts = text.split("\n", FIELDS);
        if (parts.length != FIELDS) {
            return NONE;
        }
        Instant changed = Instant.parse(parts[0]);
        OpenOrder order = parts[7].isEmpty() ? null : OpenOrder.parse(parts[7]);
        if (Times.isFromWrongClock(changed, now)) {
            return NONE.with(order);
        }
        var limits =
                new Limits(
                        Instant.parse(parts[4]), Instant.parse(parts[5]), Instant.parse(parts[6]));
        var occasion = new Occasion(parts[1], parts[2]);
        return new Attempts(changed, occasion, Instant.parse(parts[3]), limits, order, parts[8]);
    }

    String text() {
        return String.join(
                "\n",
                changed.toString(),
                occasion.site,
                occasion.request,
                since.toString(),
                limits.notBefore.toString(),
                limits.failures.toString(),
                limits.failuresInARow.toString(),
                order == null ? "" : order.text(),
                reason);
    }

    Attempts started(Occasion current, Instant now) {
        return new Attempts(
                now, current, current.equals(occasion) ? since : now, limits, order, "");
    }

    /** Counts a new order as failed in advance, because the node may not live to see its end. */
    Attempts ordered(Instant now) {
        var next =
                new Limits(
                        limits.notBefore,
                        Allowance.FAILURES.take(limits.failures, now),
                        Allowance.FAILURES_IN_A_ROW.take(limits.failuresInARow, now));
        return new Attempts(now, occasion, since, next, order, reason);
    }

    Attempts with(@Nullable OpenOrder open) {
        return new Attempts(changed, occasion, since, limits, open, reason);
    }

    Attempts failed(String why, Instant notBefore, Instant now) {
        var next = new Limits(notBefore, limits.failures, limits.failuresInARow);
        OpenOrder kept = order == null || order.isTooOld(now) ? null : order;
        String shown = why.substring(0, Math.min(why.length(), MAX_REASON_CHARS));
        return new Attempts(now, occasion, since, next, kept, shown);
    }
}
