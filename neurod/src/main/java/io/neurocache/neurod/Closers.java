package io.neurocache.neurod;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open parts of a node, a stack: {@link #close} closes the last one first. Confined to one
 * thread.
 */
final class Closers implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(Closers.class);

    private final Deque<Part> parts = new ArrayDeque<>();

    private record Part(String name, Closeable closer) {}

    void add(String name, Closeable closer) {
        LOG.debug("started {}", name);
        parts.push(new Part(name, closer));
    }

    /** Moves all parts to another, empty stack. Closing this one does nothing then. */
    void moveTo(Closers other) {
        other.parts.addAll(parts);
        parts.clear();
    }

    /** Closes all parts, even if some fail. Throws the first failure with the others attached. */
    @Override
    public void close() throws IOException {
        Part last = parts.poll();
        if (last != null) {
            try (Closeable _ = this) {
                LOG.debug("closing {}", last.name());
                last.closer().close();
            }
        }
    }
}
