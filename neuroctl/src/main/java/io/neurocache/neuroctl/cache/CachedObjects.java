package io.neurocache.neuroctl.cache;

import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/** What the commands that show cached objects share. */
final class CachedObjects {
    private CachedObjects() {}

    static String names(List<Integer> nodes) {
        return nodes.stream().map(node -> "n" + node).collect(Collectors.joining(","));
    }

    /** Returns the milliseconds that nodes get for a search, less than this client waits. */
    static String timeout(Io io) throws IOException {
        return Long.toString(Math.clamp(io.settings().timeout().toMillis() * 2 / 3, 1, 600_000));
    }

    static void warnOfMissing(List<Integer> nodes, Io io) throws IOException {
        if (!nodes.isEmpty()) {
            io.info("incomplete: " + names(nodes) + " did not reply in time");
        }
    }
}
