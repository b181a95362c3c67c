package io.neurocache.edge.client.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.client.OriginCall;
import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import io.neurocache.testing.TestSize;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Randomly interleaves pages, uploads, downloads, streams and clients that leave under {@code
 * max-requests}. The origin must never work on more requests than the limit, no running transfer
 * may be aborted, and every slot must be free in the end.
 *
 * <p>Each run is determined by its seed, and {@code -Dseed=N} repeats it.
 */
class SlotSimulationTest {
    private static final int SEEDS = TestSize.of(10, 50);
    private static final int REQUESTS = 24;

    @SeededTest
    void theLimitHoldsAndNoSlotIsLost(Seeds seeds) {
        seeds.forEach(SEEDS, seed -> run(new Random(seed)));
    }

    private static void run(Random random) {
        int max = 1 + random.nextInt(4);
        try (var origin = new LimitedOrigin(max)) {
            List<RecordedCall> calls = new ArrayList<>();
            List<Runnable> pending = new ArrayList<>();
            for (int started = 0; started < REQUESTS || !pending.isEmpty(); ) {
                if (started < REQUESTS && (pending.isEmpty() || random.nextBoolean())) {
                    started++;
                    RecordedCall call = start(origin, random, pending);
                    if (random.nextInt(4) == 0) {
                        pending.add(() -> call.with(OriginCall::cancel));
                    } else {
                        calls.add(call);
                    }
                } else {
                    Collections.shuffle(pending, random);
                    pending.removeLast().run();
                }
                origin.time.passMillis(random.nextInt(3) * random.nextLong(200));
            }
            origin.time.passMillis(31_000);

            assertThat(origin.peak()).isLessThanOrEqualTo(max);
            assertThat(origin.freeSlots()).isEqualTo(max);
            assertThat(calls).allMatch(call -> call.status() > 0);
            assertThat(origin.revoked()).isZero();
        }
    }

    /** Starts a request, and adds what its client will do later. */
    private static RecordedCall start(LimitedOrigin origin, Random random, List<Runnable> pending) {
        int client = random.nextInt(3);
        int millis = random.nextInt(400);
        return switch (random.nextInt(5)) {
            case 0 -> origin.get(client, "/work/" + millis);
            case 1 -> origin.get(client, "/early/" + millis);
            case 2 -> origin.get(client, random.nextBoolean() ? "/events" : "/socket");
            case 3 -> {
                RecordedCall download = origin.download(client, "/file/" + 2 * millis);
                pending.add(() -> download.with(OriginCall::resume));
                pending.add(() -> origin.hurry(download));
                yield download;
            }
            default -> {
                long length = random.nextBoolean() ? 2 : -1;
                RecordedCall upload = origin.upload(client, "/work/" + millis, length);
                pending.add(() -> upload.sendAll("x"));
                yield upload;
            }
        };
    }
}
