package io.neurocache.neurod.config;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Where the access log is written, and how.
 *
 * @param file the current file; null for standard output
 */
public record AccessLogSettings(@Nullable Path file, Format format) {
    /** The format of a line. */
    public enum Format {
        /** One JSON object. */
        JSON,
        /** The combined log format of Apache httpd and nginx. */
        COMBINED
    }
}
