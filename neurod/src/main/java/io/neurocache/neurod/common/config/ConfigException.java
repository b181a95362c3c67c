package io.neurocache.neurod.common.config;

import java.util.List;

/** Thrown for an invalid configuration. Holds every error that was found, with its source. */
public final class ConfigException extends Exception {
    private final transient List<String> errors;

    ConfigException(List<String> errors) {
        super(String.join("\n", errors));
        this.errors = List.copyOf(errors);
    }

    /** Returns the errors, at least one, in the order in which they were found. */
    public List<String> errors() {
        return errors;
    }
}
