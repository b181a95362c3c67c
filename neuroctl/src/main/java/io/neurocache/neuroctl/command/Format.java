package io.neurocache.neuroctl.command;

/** The output format. */
public enum Format {
    /** Aligned columns for people. */
    TABLE,
    /** One JSON object on one line. */
    JSON,
    /** The same object in YAML. */
    YAML,
    /** Unmodified bytes. */
    RAW,
    /** Only keys or ids, one per line. */
    NAME;

    /** Returns whether the format has named fields. */
    public boolean isObject() {
        return this == JSON || this == YAML;
    }
}
