package io.neurocache.edge.model.config;

import java.util.Optional;

/**
 * A mistake in a name or pattern that is well-formed, so that it can be parsed and used anyway.
 *
 * @param reason what is wrong. It never quotes the text, which may be a secret.
 */
public record Flaw(Type type, String reason) {
    /** Determines how a flaw is reported. */
    public enum Type {
        /** The text cannot match, because it holds several names. */
        LIST,
        /** The text cannot match for another reason. */
        IMPOSSIBLE,
        /** The text is an example from the documentation, which cannot work. */
        PLACEHOLDER,
        /** The text can match, but probably not what its author meant. */
        DOUBTFUL;

        /** Returns whether a change that adds such a flaw is rejected, instead of warned about. */
        public boolean isError() {
            return this != DOUBTFUL;
        }
    }

    /** Looks for a flaw in a text that its parser has accepted. */
    @FunctionalInterface
    public interface Finder {
        /** The finder for values that are neither names nor patterns. */
        Finder NONE = _ -> Optional.empty();

        /** Returns the most serious flaw of the text. */
        Optional<Flaw> find(String text);
    }

    /** Returns whether a new configuration with this flaw is rejected, instead of warned about. */
    public boolean isError() {
        return type.isError();
    }
}
