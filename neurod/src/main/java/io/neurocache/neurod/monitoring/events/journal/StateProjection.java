package io.neurocache.neurod.monitoring.events.journal;

/** The state of the cluster, built from its events. Confined to the event bus thread. */
public interface StateProjection {
    /** Applies an event that was appended to the journal, from this node or another. */
    void apply(Event event);

    EventBody.Snapshot snapshot(long oldest, long newest);
}
