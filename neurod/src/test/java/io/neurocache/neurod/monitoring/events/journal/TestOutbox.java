package io.neurocache.neurod.monitoring.events.journal;

/** The real {@link Outbox}, for tests in any package. */
public final class TestOutbox {
    private final Outbox outbox = new Outbox();

    public void add(long id, Event event) {
        outbox.add(Line.of(id, event));
    }

    public EventBus.EventBatch after(long id, boolean isWatched, long newest) {
        return outbox.after(id, isWatched, newest);
    }
}
