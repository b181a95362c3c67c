package io.neurocache.edge.client;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/** The counters of an {@link OriginPool}. Safe from any thread. */
public final class OriginCounters {
    private final LongAdder calls = new LongAdder();
    private final LongAdder holding = new LongAdder();
    private final LongAdder connects = new LongAdder();
    private final LongAdder reuses = new LongAdder();

    /** Filled in the constructor and never changed, so reads need no lock. */
    private final Map<OriginFailure.Kind, LongAdder> failures;

    OriginCounters() {
        Map<OriginFailure.Kind, LongAdder> byKind = new EnumMap<>(OriginFailure.Kind.class);
        for (OriginFailure.Kind kind : OriginFailure.Kind.values()) {
            byKind.put(kind, new LongAdder());
        }
        failures = Collections.unmodifiableMap(byKind);
    }

    /** Returns the number of calls, without health probes. */
    public long calls() {
        return calls.sum();
    }

    /** Returns the number of calls that have a connection or wait for one, without probes. */
    public long holding() {
        return holding.sum();
    }

    /** Returns the number of connections opened, including TLS handshakes. */
    public long connects() {
        return connects.sum();
    }

    /** Returns the number of requests sent on a reused connection. */
    public long reuses() {
        return reuses.sum();
    }

    /** Returns the number of calls that ended with this failure. */
    public long failures(OriginFailure.Kind kind) {
        return adder(kind).sum();
    }

    void called() {
        calls.increment();
    }

    void holding(int change) {
        holding.add(change);
    }

    void connected() {
        connects.increment();
    }

    void reused() {
        reuses.increment();
    }

    void failed(OriginFailure.Kind kind) {
        adder(kind).increment();
    }

    private LongAdder adder(OriginFailure.Kind kind) {
        return Objects.requireNonNull(failures.get(kind));
    }
}
