package io.neurocache.neurod.prediction;

import io.neurocache.predict.pipeline.Events;
import io.neurocache.predict.record.AccessRecord;
import io.neurocache.predict.record.AccessRecord.ResponseKind;
import io.neurocache.predict.record.SampledRecorder;
import java.util.Optional;

/**
 * Notifies a listener of each response, records it for the eviction agent, and forwards all events
 * to the next consumer, except failures.
 *
 * @param week the agent's record; empty without an agent
 * @param names of the keys in that record
 */
record NotifyingEvents(
        Events next,
        PredictionListener listener,
        Optional<SampledRecorder> week,
        RecordedKeys names)
        implements Events {
    @Override
    public void responseSent(
            long client,
            long millis,
            String key,
            ResponseKind how,
            long bytes,
            int secondsFresh,
            int waitedMicros) {
        if (week.isPresent()) {
            week.get()
                    .append(
                            new AccessRecord(
                                    millis, 0, names.apply(key), bytes, how, waitedMicros));
        }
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
