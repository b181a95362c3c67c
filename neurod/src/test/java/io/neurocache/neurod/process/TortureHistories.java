package io.neurocache.neurod.process;

import io.neurocache.raft.sim.check.History;
import io.neurocache.raft.sim.check.LinearizabilityChecker;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Records the operations of clients and their results by key, and checks them.
 *
 * <p>The time to check a history grows with its length and with the number of unknown outcomes.
 * Only a few keys are therefore in use at a time, and each is replaced after some operations. All
 * keys are read once more at the end. This class is thread-safe.
 */
final class TortureHistories {
    private static final int KEYS_IN_USE = 16;
    private static final int MAX_CALLS = 120;
    private static final int MAX_UNKNOWN = 6;

    /** The only key of a history, which has a single register. */
    private static final int THE_KEY = 0;

    private final List<Key> all = new ArrayList<>();
    private final Key[] inUse = new Key[KEYS_IN_USE];
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final AtomicInteger refused = new AtomicInteger();
    private final AtomicInteger unknown = new AtomicInteger();
    private final AtomicInteger never = new AtomicInteger();

    /** A key with its history; guarded by the lock of the histories. */
    private static final class Key {
        private final String name;
        private final History history = new History();
        private int lastValue;
        private int lastSeen;
        private int unknown;

        Key(String name) {
            this.name = name;
        }

        boolean hasSeenEnough() {
            return history.size() >= MAX_CALLS || unknown >= MAX_UNKNOWN;
        }
    }

    /**
     * A started operation.
     *
     * @param kind the kind, as in {@link History}
     * @param argument the value to set, if any
     * @param expect the expected value of a CAS
     */
    record Call(Key of, int operation, int kind, int argument, int expect) {
        String key() {
            return of.name;
        }
    }

    TortureHistories() {
        for (int slot = 0; slot < KEYS_IN_USE; slot++) {
            renew(slot);
        }
    }

    private void renew(int slot) {
        Key key = new Key("torture/" + all.size());
        all.add(key);
        inUse[slot] = key;
    }

    /** Chooses the next operation and records its start. */
    synchronized Call call(SplittableRandom random) {
        int slot = random.nextInt(KEYS_IN_USE);
        if (inUse[slot].hasSeenEnough()) {
            renew(slot);
        }
        Key key = inUse[slot];
        int draw = random.nextInt(10);
        int kind =
                draw < 3
                        ? History.GET
                        : draw < 6 ? History.PUT : draw < 7 ? History.DELETE : History.CAS;
        int argument = kind == History.PUT || kind == History.CAS ? ++key.lastValue : 0;
        int expect = kind == History.CAS ? key.lastSeen : History.ABSENT;
        calls.incrementAndGet();
        int operation = key.history.call(kind, THE_KEY, argument, expect);
        return new Call(key, operation, kind, argument, expect);
    }

    /** Records a completed operation, with the value that a read returned. */
    synchronized void done(Call call, int seen) {
        acknowledged.incrementAndGet();
        call.of.history.done(call.operation, seen);
        call.of.lastSeen = call.kind == History.GET ? seen : call.argument;
    }

    /** Records a failed CAS with the actual value. */
    synchronized void refused(Call call, int seen) {
        refused.incrementAndGet();
        call.of.history.refused(call.operation, seen);
        call.of.lastSeen = seen;
    }

    /** Records an unknown outcome: the operation may take effect at any later time or never. */
    synchronized void unknown(Call call) {
        unknown.incrementAndGet();
        call.of.unknown++;
    }

    /** Records an operation that definitely did not take place. */
    synchronized void never(Call call) {
        never.incrementAndGet();
        call.of.history.never(call.operation);
    }

    /** Starts a read of every key; {@link #readAll} must follow. */
    synchronized Map<String, Call> callAll() {
        Map<String, Call> reads = new LinkedHashMap<>();
        for (Key key : all) {
            int operation = key.history.call(History.GET, THE_KEY, 0, 0);
            reads.put(key.name, new Call(key, operation, History.GET, 0, 0));
        }
        return reads;
    }

    /** Records the results of these reads. Keys without a value are absent. */
    synchronized void readAll(Map<String, Call> reads, Map<String, Integer> values) {
        reads.forEach((name, read) ->
                read.of.history.done(read.operation, values.getOrDefault(name, History.ABSENT)));
    }

    /** Checks every key. Returns the histories that are not linearizable. */
    synchronized Verdict check() {
        LinearizabilityChecker checker = new LinearizabilityChecker();
        StringBuilder wrong = new StringBuilder();
        int undecided = 0;
        for (Key key : all) {
            switch (checker.checkKey(key.history, THE_KEY)) {
                case LINEARIZABLE -> {}
                case UNDECIDED -> undecided++;
                case NOT_LINEARIZABLE ->
                        wrong.append(key.name).append(":\n").append(key.history.describe());
            }
        }
        return new Verdict(all.size(), undecided, wrong.toString());
    }

    /**
     * The result of the check.
     *
     * @param wrong the histories that are not linearizable, or ""
     */
    record Verdict(int keys, int undecided, String wrong) {}

    /** Returns a summary of the counts. */
    String counts() {
        return "%d operations: %d acknowledged, %d rejected, %d unknown, %d not applied"
                .formatted(
                        calls.get(), acknowledged.get(), refused.get(), unknown.get(), never.get());
    }

    int acknowledgedCount() {
        return acknowledged.get();
    }
}
