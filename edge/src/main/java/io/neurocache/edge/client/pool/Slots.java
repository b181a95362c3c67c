package io.neurocache.edge.client.pool;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The calls that an origin is serving, by client. Unlike a {@link io.neurocache.base.Budget}, it
 * names a call to end only if its client has clearly more than another. An origin that is busy with
 * many ordinary visitors therefore finishes what it has begun. Not thread-safe.
 */
final class Slots {
    /** An ordinary visitor has up to this many calls; browsers open six connections. */
    private static final int FEW = 8;

    /** The oldest first. */
    private final Set<PooledCall> calls = new LinkedHashSet<>();

    private final Map<Object, Integer> byClient = new HashMap<>();

    /** Returns how many calls count as a few, of a limit. */
    static int few(int max) {
        return Math.clamp(max / 2, 1, FEW);
    }

    void add(PooledCall call) {
        if (calls.add(call)) {
            byClient.merge(call.client(), 1, Integer::sum);
        }
    }

    /** Removes a call, if it has a slot. */
    void remove(PooledCall call) {
        if (calls.remove(call)) {
            byClient.computeIfPresent(call.client(), (_, count) -> count == 1 ? null : count - 1);
        }
    }

    int size() {
        return calls.size();
    }

    int heldBy(Object client) {
        return byClient.getOrDefault(client, 0);
    }

    /** Returns the oldest call that meets a condition, or null. Takes linear time. */
    @Nullable PooledCall oldest(Predicate<PooledCall> condition) {
        return calls.stream().filter(condition).findFirst().orElse(null);
    }

    /**
     * Returns the oldest call of the client that holds most, if that is over a few more than the
     * given client holds; otherwise null. Takes linear time.
     *
     * @param max the limit on all calls
     * @param mayLose only such calls are considered
     */
    @Nullable PooledCall excess(Object client, int max, Predicate<PooledCall> mayLose) {
        PooledCall found = null;
        int most = heldBy(client) + few(max);
        for (PooledCall call : calls) {
            int held = heldBy(call.client());
            if (held > most && mayLose.test(call)) {
                found = call;
                most = held;
            }
        }
        return found;
    }
}
