package io.neurocache.neurod.process;

import io.neurocache.cluster.client.CasResult;
import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.client.RaftClientException;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.sim.check.History;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A client that sends one operation at a time, with short pauses, and records it in the histories.
 * Values are numbers. This class is not thread-safe.
 */
final class TortureClient {
    private static final int MAX_THINK_MILLIS = 40;

    /** Pause after a failure, so that an unavailable cluster is not flooded with requests. */
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final RaftClient client;
    private final TortureHistories histories;
    private final Recovery recovery;
    private final SplittableRandom random;

    TortureClient(
            RaftClient client,
            TortureHistories histories,
            Recovery recovery,
            SplittableRandom random) {
        this.client = client;
        this.histories = histories;
        this.recovery = recovery;
        this.random = random;
    }

    /** Runs until the test is over. Returns the number of failed calls. */
    int run(BooleanSupplier isOver) throws IOException {
        int failed = 0;
        try (client) {
            while (!isOver.getAsBoolean()) {
                failed += operate() ? 0 : 1;
                long millis = random.nextInt(MAX_THINK_MILLIS + 1);
                LockSupport.parkNanos(Duration.ofMillis(millis).toNanos());
            }
        }
        return failed;
    }

    private boolean operate() {
        long called = System.nanoTime();
        TortureHistories.Call call = histories.call(random);
        try {
            ask(call);
        } catch (RaftClientException e) {
            if (e.mayHaveHappened() || call.kind() == History.GET) {
                histories.unknown(call);
            } else {
                histories.never(call);
            }
            LockSupport.parkNanos(PAUSE.toNanos());
            return false;
        } catch (IOException e) {
            throw new AssertionError("expected a RaftClientException", e);
        }
        if (call.kind() != History.GET) {
            recovery.acknowledged(called, System.nanoTime());
        }
        return true;
    }

    private void ask(TortureHistories.Call call) throws IOException {
        ByteString key = ByteString.utf8(call.key());
        switch (call.kind()) {
            case History.GET -> {
                Optional<Reply.Found> found = client.get(key, Consistency.LINEARIZABLE);
                histories.done(call, found.map(f -> number(f.value())).orElse(History.ABSENT));
            }
            case History.PUT -> {
                client.put(key, text(call.argument()));
                histories.done(call, History.ABSENT);
            }
            case History.DELETE -> {
                if (client.del(key)) {
                    histories.done(call, History.ABSENT);
                } else {
                    histories.refused(call, History.ABSENT);
                }
            }
            default -> {
                CasResult result = client.cas(key, content(call.expect()), text(call.argument()));
                switch (result) {
                    case CasResult.Swapped _ -> histories.done(call, History.ABSENT);
                    case CasResult.Mismatch(Content actual) ->
                            histories.refused(call, number(actual));
                    case CasResult.MismatchUnknownValue() ->
                            throw new AssertionError("unexpected result for a short value");
                }
            }
        }
    }

    private static Content content(int value) {
        return value == History.ABSENT ? new Content.Absent() : new Content.Value(text(value));
    }

    private static int number(Content content) {
        return switch (content) {
            case Content.Absent() -> History.ABSENT;
            case Content.Value(ByteString value) -> number(value);
        };
    }

    private static ByteString text(int value) {
        return ByteString.utf8(Integer.toString(value));
    }

    /** Returns the number in a value. */
    static int number(ByteString value) {
        return Integer.parseInt(new String(value.array(), StandardCharsets.UTF_8));
    }
}
