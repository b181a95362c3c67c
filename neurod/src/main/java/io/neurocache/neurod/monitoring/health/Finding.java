package io.neurocache.neurod.monitoring.health;

import io.neurocache.edge.model.config.Units;
import io.neurocache.neurod.monitoring.health.Problem.Severity;

/**
 * A fault that a health check has observed in its latest run. If the finding persists, {@link
 * ProblemTracker} reports it to the operator as a {@link Problem}.
 *
 * @param events the number of occurrences since the last check, or 0 if the finding describes an
 *     ongoing condition
 * @param setting the setting that would solve the problem for the subject, or an empty string
 * @param effect what visitors have got because of the fault since the last check
 */
record Finding(
        Kind kind,
        Severity severity,
        String subject,
        long events,
        String message,
        String hint,
        String setting,
        VisitorEffect effect) {
    /** Whether all nodes that report a problem under one ID mean the same fault. */
    enum Scope {
        SHARED,
        /** The fault is the reporting node's own, so another node's may have a different cause. */
        OWN
    }

    /**
     * The kinds of problems. Each kind has a default severity and a number of seconds for which a
     * finding must persist before it is reported.
     */
    enum Kind {
        VISITOR_ERRORS(Severity.ERROR, 1),
        ORIGIN_FAILING(Severity.ERROR, 1),
        ORIGIN_OVERLOADED(Severity.ERROR, 2),
        ORIGIN_CROWDED(Severity.WARNING, 0),
        ORIGIN_CLOCK(Severity.WARNING, 5, Scope.OWN),
        NODE_REFUSED(Severity.WARNING, 0),
        FORMS_EVERYWHERE(Severity.WARNING, 0),
        QUERIES_EVERYWHERE(Severity.WARNING, 0),
        COOKIES_EVERYWHERE(Severity.WARNING, 0),
        PAGE_INCOMPLETE(Severity.WARNING, 0),
        RANDOM_VALUE(Severity.WARNING, 0),
        REDIRECT_LOOP(Severity.WARNING, 0),
        PURGE_REFUSED(Severity.WARNING, 0),
        TOO_MANY_COOKIES(Severity.WARNING, 0),
        PAGE_PERSONALIZED(Severity.WARNING, 0, Scope.OWN),
        NO_LEADER(Severity.ERROR, 3, Scope.OWN),
        NODE_DOWN(Severity.ERROR, 2),
        NODE_REJECTED(Severity.ERROR, 2),
        NODE_UNREACHABLE(Severity.ERROR, 5),
        NODE_UNFENCED(Severity.WARNING, 15),
        /**
         * This node cannot fetch from a peer. The reporting delay is long because a restarted node
         * may appear unreachable until a 15-second backoff has expired.
         */
        PEER_UNREACHABLE(Severity.WARNING, 26, Scope.OWN),
        CLOCK(Severity.WARNING, 6),
        FENCED(Severity.ERROR, 3),
        INTERNAL_ERROR(Severity.WARNING, 0),
        EVICTION_FAILED(Severity.WARNING, 0),
        CHECK_FAILED(Severity.WARNING, 0),
        THREAD_STALLED(Severity.ERROR, 0),
        DISK_STALLED(Severity.ERROR, 0, Scope.OWN),
        DISK_SLOW(Severity.WARNING, 30),
        SHIELD_MISSING(Severity.WARNING, 30),
        ROUTES_DIFFER(Severity.WARNING, 30),
        LIBRARY_MISSING(Severity.WARNING, 0),
        MODELS_FAILED(Severity.WARNING, 0),
        SAVE_FAILED(Severity.WARNING, 5),
        CERTIFICATE_ORDER_FAILED(Severity.WARNING, 0),
        REPLICA_LAGGING(Severity.ERROR, 1),
        LEASE_LOST(Severity.WARNING, 5, Scope.OWN),
        LOST_DISK(Severity.ERROR, 1, Scope.OWN),
        REMOVED(Severity.ERROR, 1, Scope.OWN),
        REPAIRING(Severity.WARNING, 1, Scope.OWN),
        ONLY_MEMBER(Severity.ERROR, 0, Scope.OWN),
        LEFT_BEHIND(Severity.ERROR, 0, Scope.OWN),
        OLD_MEMBER(Severity.ERROR, 0),
        SPLIT_CLUSTER(Severity.ERROR, 0),
        DISK_FULL(Severity.ERROR, 1, Scope.OWN),
        DISK_READ_ONLY(Severity.ERROR, 1, Scope.OWN),
        DISK_FAILED(Severity.ERROR, 0, Scope.OWN),
        UPLOADS_AT_RISK(Severity.WARNING, 15),
        UPLOADS_LOST(Severity.WARNING, 0),
        CERTIFICATE_EXPIRING(Severity.WARNING, 1),
        CERTIFICATE_UNUSABLE(Severity.ERROR, 0, Scope.OWN),
        FILE_UNUSABLE(Severity.ERROR, 0, Scope.OWN),
        RELOAD_FAILED(Severity.WARNING, 0, Scope.OWN),
        RULE_CANNOT_MATCH(Severity.ERROR, 0, Scope.OWN),
        LISTEN_FAILED(Severity.ERROR, 0, Scope.OWN),
        BACKUP_FAILED(Severity.WARNING, 0, Scope.OWN),
        ACCESS_LOG_DROPPING(Severity.WARNING, 1, Scope.OWN);

        final long toleratedMillis;
        final Scope scope;
        private final Severity severity;

        Kind(Severity severity, int seconds) {
            this(severity, seconds, Scope.SHARED);
        }

        Kind(Severity severity, int seconds, Scope scope) {
            this.scope = scope;
            this.severity = severity;
            toleratedMillis = seconds * 1_000L;
        }

        /** Returns a finding of this kind about the local node. */
        Finding of(String message, String hint) {
            return about("", message, hint);
        }

        /**
         * Returns a finding of this kind about a specific subject, such as another node or a file.
         */
        Finding about(String subject, String message, String hint) {
            return new Finding(this, severity, subject, 0, message, hint, "", VisitorEffect.NONE);
        }

        String text() {
            return Units.label(this);
        }
    }

    /** Returns a copy of this finding with the given number of occurrences. */
    Finding times(long count) {
        return new Finding(kind, severity, subject, count, message, hint, setting, effect);
    }

    Finding as(Severity other) {
        return new Finding(kind, other, subject, events, message, hint, setting, effect);
    }

    Finding offering(String other) {
        return new Finding(kind, severity, subject, events, message, hint, other, effect);
    }

    Finding causing(VisitorEffect other) {
        return new Finding(kind, severity, subject, events, message, hint, setting, other);
    }

    String id() {
        return id(kind, subject);
    }

    static String id(Kind kind, String subject) {
        return subject.isEmpty() ? kind.text() : kind.text() + ":" + subject;
    }
}
