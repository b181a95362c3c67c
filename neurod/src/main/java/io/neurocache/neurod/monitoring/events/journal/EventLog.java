package io.neurocache.neurod.monitoring.events.journal;

/** The events of a node, as the exchange with its peers uses them. See {@link EventBus}. */
public interface EventLog {
    EventBus.EventBatch ownEventsAfter(long after, boolean isWatched);

    void append(Event event);

    void publish(EventBody body);
}
