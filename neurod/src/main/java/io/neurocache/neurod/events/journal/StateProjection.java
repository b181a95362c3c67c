package io.neurocache.neurod.events.journal;

/**
 * The state of the cluster, built from its events. Confined to the event bus thread, and to the
 * opening thread before it starts.
 */
public interface StateProjection {
    /** Applies an event that was appended to the journal, from this node or another. */
    void apply(Event event);

    /** Applies an event that was found when the journal was opened, oldest first. */
    void restore(Event event);

    /** Returns the current state, given the ids of the events in the journal. */
    EventBody.Snapshot snapshot(long oldest, long newest);
}
