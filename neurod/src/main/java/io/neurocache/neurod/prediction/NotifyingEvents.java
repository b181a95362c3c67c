package io.neurocache.neurod.prediction;

import io.neurocache.predict.pipeline.Events;
import io.neurocache.predict.record.AccessRecord.ResponseKind;

/**
 * Notifies a listener of each response, and forwards all events to the next consumer, except
 * failures.
 */
record NotifyingEvents(Events next, PredictionListener listener) implements Events {
    @Override
    public void responseSent(
            long client,
            long millis,
            String key,
            ResponseKind how,
            long bytes,
            int secondsFresh,
            int waitedMicros) {

        if (how == ResponseKind.FAILED) {
            return;
        }
        listener.answered(key, how == ResponseKind.HIT);
        next.responseSent(client, millis, key, how, bytes, secondsFresh, waitedMicros);
    }

    @Override
    public void stored(String key, int id, long bytes) {
        next.stored(key, id, bytes);
    }

    @Override
    public void prefetchArrived(String key) {
        next.prefetchArrived(key);
    }

    @Override
    public void prefetchFailed(String key) {
        next.prefetchFailed(key);
    }

    @Override
    public void rankAgain(long client) {
        next.rankAgain(client);
    }

    @Override
    public void pause() {
        next.pause();
    }
}
