package io.neurocache.neuroctl.command;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Prints a list item by item, because the items may not fit in memory. In JSON and YAML it is an
 * object such as {@code {"items":[...],"more":false}}.
 */
public final class ObjectStream {
    /** The maximum of {@code --limit}. */
    public static final int MAX_ITEMS = 1_000_000_000;

    private final Io io;
    private @Nullable String lastKey;

    public ObjectStream(Io io) {
        this.io = io;
    }

    /** Prints an item in JSON or YAML. */
    public void object(String key, Object item) throws IOException {
        boolean isYaml = io.format() == Format.YAML;
        io.out().text(isEmpty() ? start() : isYaml ? "" : ",");
        io.out().text(isYaml ? Json.yaml(List.of(item)) : Json.line(item));
        lastKey = key;
    }

    /** Prints an item in another format. */
    public void line(String key, String text) throws IOException {
        io.out().line(text);
        lastKey = key;
    }

    public boolean isEmpty() {
        return lastKey == null;
    }

    private String start() {
        return io.format() == Format.YAML ? "items:\n" : "{\"items\":[";
    }

    /** Ends the list, and says whether it has more items than the limit allowed. */
    public void end(boolean hasMore) throws IOException {
        if (io.format().isObject()) {
            io.out().text(isEmpty() ? start() : "");
            io.out()
                    .line(
                            io.format() == Format.YAML
                                    ? "more: " + hasMore
                                    : "],\"more\":" + hasMore + "}");
        } else if (hasMore && !isEmpty()) {
            io.info("more keys follow; continue with --after \"" + lastKey + "\"");
        }
    }
}
