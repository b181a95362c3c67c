package io.neurocache.neurod.monitoring.health;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.neurocache.edge.model.config.Units;
import io.neurocache.neurod.monitoring.events.journal.EventBody;

/**
 * Something that needs an operator.
 *
 * @param id the kind and the subject; the same whenever the problem occurs
 * @param subject what has the problem: an origin, a node, a host or a file; may be empty
 * @param sinceMillis when it started, since 1970
 * @param count how often it has occurred since then, such as the number of errors
 * @param message what is wrong, without numbers that change
 * @param hint what to do
 */
public record Problem(
        String id,
        Severity severity,
        String subject,
        @JsonProperty("since") long sinceMillis,
        long count,
        String message,
        String hint) {
    public enum Severity {
        /** Visitors notice it, or the cluster cannot do its work. */
        @JsonProperty("error")
        ERROR,
        /** It becomes one, or something is lost that visitors do not notice. */
        @JsonProperty("warning")
        WARNING
    }

    public EventBody.Alert alert(String state) {
        String level = Units.label(severity);
        return new EventBody.Alert(id, level, subject, sinceMillis, count, message, hint, state);
    }

    /** Returns the kind, which is the part of the id before the subject. */
    public String kind() {
        return id.split(":", 2)[0];
    }

    /** Returns whether it would look the same to an operator, whatever its count. */
    boolean looksLike(Problem other) {
        return severity == other.severity
                && message.equals(other.message)
                && hint.equals(other.hint);
    }
}
