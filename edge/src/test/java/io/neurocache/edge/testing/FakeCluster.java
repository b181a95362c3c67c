package io.neurocache.edge.testing;

import io.neurocache.edge.model.coherence.ActivePurges;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.testing.TestTimeouts;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.ToIntBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A cluster whose lease and purges a test controls. Purges are applied and confirmed at once, until
 * {@link #holdPurges}. This class is thread-safe; the test's thread applies purges.
 */
public final class FakeCluster implements Cluster {
    /** A purge that is held until the test releases it. */
    public record Held(Purge purge, Consumer<Outcome> answer) {}

    private final ActivePurges activePurges;
    private final ToIntBiFunction<Long, Purge> executor;
    private final LinkedBlockingQueue<Held> held = new LinkedBlockingQueue<>();
    private final List<Purge> submitted = new CopyOnWriteArrayList<>();
    private final AtomicInteger leaseChecks = new AtomicInteger();
    private final AtomicReference<@Nullable Runnable> beforeLeaseCheck = new AtomicReference<>();
    private final AtomicReference<@Nullable Runnable> beforePurgeCheck = new AtomicReference<>();
    private volatile @Nullable Thread testThread;
    private volatile Runnable afterIndexRead = () -> {};
    private volatile boolean leased = true;
    private volatile long heldIndex;
    private volatile long lostForNanos = Long.MAX_VALUE;
    private volatile boolean holding;
    private volatile List<PendingNode> pending = List.of();
    private volatile @Nullable Outcome refusal;
    private volatile long index = 10;
    private volatile long ordered = 10;
    private volatile @Nullable Purge lastPurge;

    public FakeCluster(ToIntBiFunction<Long, Purge> executor) {
        this(executor, 1000);
    }

    /** Creates a cluster whose purge table holds at most the given number of names. */
    public FakeCluster(ToIntBiFunction<Long, Purge> executor, int maxNames) {
        this.activePurges = new ActivePurges(maxNames);
        this.executor = executor;
    }

    // ---- Methods that tests call.

    /** Applies a purge from another node. */
    public synchronized long apply(Purge purge) {
        return execute(purge).index();
    }

    private synchronized Outcome.Committed execute(Purge purge) {
        long next = index + 1;

        int found = executor.applyAsInt(next, purge);
        index = next;
        ordered = next;
        lastPurge = purge;
        return new Outcome.Committed(next, found > 0, List.of());
    }

    /** Returns the purge that was applied last. */
    @Nullable Purge lastPurge() {
        return lastPurge;
    }

    /** Applies a log entry that is not a purge. */
    public synchronized void advance() {
        index++;
    }

    /** Purges everything, as happens when a node has missed purges. */
    public void missed() {
        apply(new Purge(Purge.Target.ALL, List.of(), false));
    }

    public void loseLease(long forNanos) {
        lostForNanos = forNanos;
        leased = false;
    }

    public void regainLease() {
        leased = true;
    }

    /** Grants a lease with the applied index. */
    public void grant() {
        heldIndex = index;
        leased = true;
    }

    /** Runs an action once, when the edge next consults the active purges. */
    public void beforeNextPurgeCheck(Runnable action) {
        beforePurgeCheck.set(action);
    }

    /**
     * Runs an action once, between the next lookup and its lease check. Only event loops and the
     * calling thread trigger the action, because background workers check the lease at arbitrary
     * times.
     */
    public void beforeNextLeaseCheck(Runnable deed) {
        testThread = Thread.currentThread();
        beforeLeaseCheck.set(deed);
    }

    /** Runs an action each time the edge has read the applied index, on the thread that read it. */
    public void afterEachIndexRead(Runnable action) {
        afterIndexRead = action;
    }

    public int leaseChecks() {
        return leaseChecks.get();
    }

    /** Sets the nodes that purges do not reach. */
    public void cutOff(PendingNode... nodes) {
        pending = List.of(nodes);
    }

    public void holdPurges() {
        holding = true;
    }

    /** Returns the next purge that is held. */
    public Held nextHeld() throws InterruptedException {
        Held next = held.poll(TestTimeouts.SECONDS, TimeUnit.SECONDS);
        if (next == null) {
            throw new AssertionError("no purge was submitted");
        }
        return next;
    }

    /** Applies a held purge without confirming it. */
    public Outcome.Committed applied(Held purge) {
        return execute(purge.purge());
    }

    public void rejectPurges(@Nullable Outcome outcome) {
        refusal = outcome;
    }

    boolean rejectsPurges() {
        return refusal != null;
    }

    /** Returns the purges that the edge has submitted. */
    public List<Purge> submitted() {
        return submitted;
    }

    // ---- Methods that the edge calls.

    @Override
    public boolean mayServe(long seenIndex, long staleNanos) {
        leaseChecks.incrementAndGet();
        Thread thread = Thread.currentThread();
        boolean isLookup = thread.equals(testThread) || thread.getName().startsWith("edge-io");
        Runnable deed = isLookup ? beforeLeaseCheck.getAndSet(null) : null;
        if (deed != null) {
            deed.run();
        }
        return (leased || lostForNanos < staleNanos) && seenIndex >= heldIndex;
    }

    @Override
    public long lostForNanos() {
        return leased ? 0 : lostForNanos;
    }

    @Override
    public long appliedIndex() {
        long read = index;
        afterIndexRead.run();
        return read;
    }

    @Override
    public long lastPurgeIndex() {
        return ordered;
    }

    @Override
    public ActivePurges activePurges() {
        Runnable action = beforePurgeCheck.getAndSet(null);
        if (action != null) {
            action.run();
        }
        return activePurges;
    }

    @Override
    public void purge(Purge purge, Consumer<Outcome> answer) {
        submitted.add(purge);
        Outcome refused = refusal;
        if (refused != null) {
            answer.accept(refused);
        } else if (holding) {
            held.add(new Held(purge, answer));
        } else {
            answer.accept(outcome(execute(purge)));
        }
    }

    @Override
    public void findPending(long asked, Consumer<Outcome> answer) {
        answer.accept(
                asked > index
                        ? new Outcome.Unknown(Reason.REJECTED, "no such entry")
                        : outcome(new Outcome.Committed(asked, false, List.of())));
    }

    private Outcome outcome(Outcome.Committed done) {
        List<PendingNode> nodes = pending;
        return new Outcome.Committed(done.index(), done.isFound(), nodes);
    }
}
