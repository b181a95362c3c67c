package io.neurocache.predict.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.neurocache.predict.trace.Trace;
import io.neurocache.predict.trace.TraceBuilder;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ReplaysTest {
    private static ReplayRow rowOfSize(long bytes) throws IOException {
        var requests = new TraceBuilder("files");
        SyntheticRequests.add(requests, "/", 1);
        Trace trace = requests.build();
        var size = new CacheSize.Bytes(bytes);
        return SiteReplay.run(trace, new ReplayOptions(), Lifetime.FOREVER, ReplayPolicy.LRU, size);
    }

    @Test
    void aLongReplayHoldsUpNoOtherAndKeepsItsPlace() {
        CountDownLatch others = new CountDownLatch(7);
        Replays.Replay replay =
                number -> {
                    if (number == 0) {
                        assertThat(assertDoesNotThrow(() -> others.await(1, TimeUnit.MINUTES)))
                                .isTrue();
                    }
                    others.countDown();
                    return rowOfSize(number + 1);
                };

        List<ReplayRow> rows = Replays.run(8, 2, replay);

        assertThat(rows).map(ReplayRow::capacity).containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L);
    }

    @Test
    void aFailureEndsTheRun() {
        AtomicInteger started = new AtomicInteger();
        Replays.Replay replay =
                _ -> {
                    started.incrementAndGet();
                    throw new IOException("no model");
                };

        assertThatThrownBy(() -> Replays.run(8, 1, replay)).hasMessageContaining("no model");
        assertThat(started).hasValue(1);
    }
}
