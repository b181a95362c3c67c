package io.neurocache.neurod.events.journal;

import java.io.IOException;
import java.io.UncheckedIOException;

/** The real {@link Outbox}, for tests in any package. */
public final class TestOutbox {
    private final Outbox outbox = new Outbox();

    public void add(long id, Event event) {
        try {
            outbox.add(Line.parse(event.line(id)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public EventBus.EventBatch after(long id, boolean isWatched, long newest) {
        return outbox.after(id, isWatched, newest);
    }
}
