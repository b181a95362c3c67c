package io.neurocache.raft.server;

import io.neurocache.base.Check;

/**
 * The cluster versions whose formats a build can read and write, on disk and on the wire. A server
 * writes only the formats of the cluster's version, which is recorded in the log.
 */
public record VersionRange(int min, int max) {
    /** The range of this build. docs/reference/formats.md says when it changes. */
    public static final VersionRange OF_BUILD = new VersionRange(1, 1);

    public VersionRange {
        Check.argument(min >= 1 && min <= max, "min must be from 1 to max", min);
    }

    /** Returns "version 1" or "versions 1 to 2". */
    public String describe() {
        return min == max ? "version " + min : "versions " + min + " to " + max;
    }
}
