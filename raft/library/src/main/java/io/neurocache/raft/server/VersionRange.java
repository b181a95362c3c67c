package io.neurocache.raft.server;

import io.neurocache.base.Check;

/**
 * The range of cluster versions that a build supports. The cluster version is recorded in the Raft
 * log and determines the disk and wire formats. A server writes only the formats of the current
 * cluster version, even if it supports newer versions.
 */
public record VersionRange(int min, int max) {
    /**
     * The range that this build supports. See docs/reference/stability.md#formats for the rules on
     * changing it.
     */
    public static final VersionRange OF_BUILD = new VersionRange(1, 2);

    public VersionRange {
        Check.argument(min >= 1 && min <= max, "min must be between 1 and max", min);
    }

    /** Returns a description such as "version 1" or "versions 1 to 2". */
    public String describe() {
        return min == max ? "version " + min : "versions " + min + " to " + max;
    }
}
