package io.neurocache.predict.replay;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Runs independent replays on several cores. One replay can take ten times as long as another, so
 * each core takes the next one when it is free, instead of getting a fixed share.
 */
final class Replays {
    /** Runs the replay with the given number. */
    interface Replay {
        ReplayRow run(int number) throws IOException;
    }

    private Replays() {}

    static int allCores() {
        return Runtime.getRuntime().availableProcessors();
    }

    /**
     * Returns the results of the replays from 0 to {@code count - 1}, in that order.
     *
     * @throws UncheckedIOException if a replay fails, after which no other is started
     */
    static List<ReplayRow> run(int count, int cores, Replay replay) {
        ReplayRow[] rows = new ReplayRow[count];
        AtomicInteger next = new AtomicInteger();
        IntStream.range(0, cores)
                .parallel()
                .forEach(_ -> {
                    try {
                        for (int i = next.getAndIncrement();
                                i < count;
                                i = next.getAndIncrement()) {
                            rows[i] = replay.run(i);
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e.getMessage(), e);
                    } finally {
                        next.set(count);
                    }
                });
        return List.of(rows);
    }
}
