package io.neurocache.neurod.health;

import io.neurocache.neurod.health.Problem.Severity;
import java.util.Locale;

/**
 * What a check finds wrong at the moment.
 *
 * @param events how often it occurred since the last check, such as the number of errors; 0 for a
 *     state
 */
record Finding(
        Kind kind, Severity severity, String subject, long events, String message, String hint) {
    /** The kinds of problems, and for how many seconds each is tolerated. */
    enum Kind {
        VISITOR_ERRORS(1),
        ORIGIN_FAILING(1),
        NO_LEADER(3),
        NODE_DOWN(2),
        NODE_REJECTED(2),
        REPLICA_LAGGING(1),
        LEASE_LOST(5),
        LOST_DISK(1),
        REPAIRING(1),
        ONLY_MEMBER(0),
        DISK_FULL(1),
        DISK_READ_ONLY(1),
        CERTIFICATE_EXPIRING(1),
        RELOAD_FAILED(0),
        RESTART_NEEDED(0),
        ACCESS_LOG_DROPPING(1);

        final long toleratedMillis;

        Kind(int seconds) {
            toleratedMillis = seconds * 1_000L;
        }

        String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    String id() {
        return id(kind, subject);
    }

    static String id(Kind kind, String subject) {
        return subject.isEmpty() ? kind.text() : kind.text() + ":" + subject;
    }
}
