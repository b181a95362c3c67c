package io.neurocache.edge.model.environment;

import io.neurocache.base.AtomicFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file in which a node keeps what it has learned across restarts. The node can serve without it,
 * so failures are only logged. The file may list URLs, so only the node's user can read it.
 *
 * <p>The methods block on disk I/O, and must not be called concurrently.
 */
public final class StateFile {
    private static final Logger LOG = LoggerFactory.getLogger(StateFile.class);

    private final Path path;
    private final String consequence;
    private boolean isFailing;

    /** Parses an existing file. */
    @FunctionalInterface
    public interface Parser {
        /**
         * Reads the file, and throws an {@link IllegalArgumentException} if it is damaged.
         *
         * @throws IOException if the file cannot be read
         */
        void parse(Path path) throws IOException;
    }

    /** Produces the content of a file. */
    @FunctionalInterface
    public interface Content {
        /**
         * Returns the whole content.
         *
         * @throws IOException if it cannot be encoded
         */
        byte[] bytes() throws IOException;
    }

    /**
     * Creates an instance without reading the file.
     *
     * @param consequence the end of a warning, which tells the operator what a failure means
     */
    public StateFile(Path path, String consequence) {
        this.path = path;
        this.consequence = consequence;
    }

    /** Passes the file to a parser, unless it does not exist. */
    public void read(Parser parser) {
        try {
            if (Files.exists(path)) {
                parser.parse(path);
            }
        } catch (IOException | IllegalArgumentException e) {
            warn("read", e);
        }
    }

    /** Replaces the file atomically. Of several failures in a row, only the first is logged. */
    public void write(Content content) {
        try {
            AtomicFiles.writeSecret(path, content.bytes());
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                warn("write", e);
            }
            isFailing = true;
        }
    }

    private void warn(String action, Exception e) {
        String reason = Objects.requireNonNullElse(e.getMessage(), "the file is incomplete");
        LOG.warn("cannot {} {}: {}; {}", action, path, reason, consequence);
    }
}
