package io.neurocache.neurod.monitoring.health;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.neurocache.edge.model.config.Units;
import io.neurocache.neurod.monitoring.events.archive.EventArchive;
import io.neurocache.neurod.monitoring.events.journal.EventBody;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A condition that needs an operator's attention, as shown by the dashboard, neuroctl and alerts.
 *
 * @param id an identifier made of the kind and the subject, which stays the same if the problem
 *     recurs
 * @param subject the affected origin, node, host or file, or an empty string
 * @param sinceMillis when the problem started, in milliseconds since the epoch
 * @param count the number of occurrences since then, such as the number of failed requests
 * @param errors the errors that visitors have got because of the problem, as far as they are known
 * @param stale the stale pages that visitors have got because of it, as far as they are known
 * @param message a description of the problem, which avoids frequently changing numbers
 * @param hint advice on how to fix the problem
 * @param setting the setting that the hint suggests for the subject's site, or an empty string
 */
public record Problem(
        String id,
        Severity severity,
        String subject,
        @JsonProperty("since") long sinceMillis,
        long count,
        long errors,
        long stale,
        String message,
        String hint,
        String setting) {
    private static final Set<String> OWN_KINDS =
            Stream.of(Finding.Kind.values())
                    .filter(kind -> kind.scope == Finding.Scope.OWN)
                    .map(Finding.Kind::text)
                    .collect(Collectors.toUnmodifiableSet());

    /** How serious a problem is, ordered from most to least severe. */
    public enum Severity {
        /** The problem affects visitors or prevents the cluster from working. */
        @JsonProperty("error")
        ERROR,
        /**
         * The problem does not affect visitors yet, but it may turn into an error or degrade the
         * service in other ways.
         */
        @JsonProperty("warning")
        WARNING
    }

    /**
     * Returns an {@code alert} event for this problem.
     *
     * @param state "started", "changed" or "ended"
     */
    public EventBody.Alert alert(String state) {
        String level = Units.label(severity);
        return new EventBody.Alert(id, level, subject, sinceMillis, count, message, hint, state);
    }

    /** Returns this problem as the event archive records it. */
    EventArchive.Ongoing ongoing() {
        return new EventArchive.Ongoing(alert("changed"), errors, stale);
    }

    /** Returns the kind of problem, which is the part of the ID before the first colon. */
    public String kind() {
        return id.split(":", 2)[0];
    }

    /**
     * Returns whether this problem concerns the reporting node itself. Clients merge the reports of
     * several nodes by ID, but these only if their messages are equal too.
     */
    @JsonProperty
    public boolean own() {
        return isOwn(id);
    }

    /** Returns whether the problems with this ID are {@link #own}. */
    public static boolean isOwn(String id) {
        return OWN_KINDS.contains(id.split(":", 2)[0]);
    }

    /**
     * Returns whether the two problems have the same severity, message and hint, regardless of
     * their counts.
     */
    boolean looksLike(Problem other) {
        return severity == other.severity
                && message.equals(other.message)
                && hint.equals(other.hint);
    }
}
