package io.neurocache.slab;

import java.time.Duration;

/**
 * The result of opening a slab.
 *
 * @param outcome whether the file was new, recovered or recreated
 * @param detail the reason why the file was recreated, otherwise empty
 * @param objects the number of available objects
 * @param torn the number of descriptors dropped because of a wrong checksum
 * @param superseded the number of objects dropped because the key had a later complete one
 * @param overlapping the number of objects dropped because their slots belonged to another one
 * @param duration the time that recovery took
 */
public record RecoveryReport(
        Outcome outcome,
        String detail,
        long objects,
        long torn,
        long superseded,
        long overlapping,
        Duration duration) {

    /** What happened to the file. */
    public enum Outcome {
        /** There was no file. */
        CREATED,
        /** The file was recovered. */
        RECOVERED,
        /** The existing file was unusable, so the slab starts empty. */
        RECREATED
    }

    /** Returns the report of two volumes together. */
    RecoveryReport plus(RecoveryReport other) {
        return new RecoveryReport(
                outcome == Outcome.CREATED || other.outcome == Outcome.RECOVERED
                        ? other.outcome
                        : outcome,
                detail.isEmpty() ? other.detail : detail,
                objects + other.objects,
                torn + other.torn,
                superseded + other.superseded,
                overlapping + other.overlapping,
                duration.plus(other.duration));
    }
}
