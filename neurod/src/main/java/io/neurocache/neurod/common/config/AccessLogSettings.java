package io.neurocache.neurod.common.config;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Where the access log is written, and how.
 *
 * @param file the current file; null for standard output
 * @param needsSites whether it begins only when the node has sites
 */
public record AccessLogSettings(@Nullable Path file, Format format, boolean needsSites) {
    public enum Format {
        JSON,
        /** The combined log format of Apache httpd and nginx. */
        COMBINED
    }
}
