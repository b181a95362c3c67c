package io.neurocache.edge.server;

import io.netty.channel.SingleThreadEventLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Shares the time of one event loop fairly among client addresses, using deficit round robin
 * (Shreedhar and Varghese, 1995).
 *
 * <p>Netty is fair to sockets, not to clients: it visits every socket that is ready and processes
 * everything that it reads. A client with a thousand connections, or a thousand pipelined requests,
 * would therefore be served a thousand times before the next client is served once. This class
 * treats each event loop iteration as a round, in which every address gets a <i>turn</i> of {@link
 * #QUANTUM_NANOS} across all of its connections. Any further work waits in the address's queue
 * until a later round. The loop polls its sockets between rounds, so it notices other clients
 * promptly.
 *
 * <p>Work is never interrupted. An address that exceeds its quantum and still has queued work skips
 * rounds until it has paid back the excess or the debt has expired. An empty round costs only one
 * system call, so the loop never idles while work is waiting, and a lone client can use all of the
 * loop's time.
 *
 * <p>Clients are identified by the same keys as in {@link io.neurocache.base.Budget}. State is kept
 * only for addresses that are active or have queued work. This class is confined to its event loop.
 */
final class Turns {
    static final long QUANTUM_NANOS = 1_000_000;

    /**
     * The maximum debt that a client can accumulate. Clients are charged for elapsed time rather
     * than CPU time, so this limit keeps a JVM pause from penalizing a client for long.
     */
    static final long MAX_DEBT_NANOS = 20 * QUANTUM_NANOS;

    /**
     * The time after a client's last turn at which its debt is forgiven. Rounds are slow on an
     * overloaded node, and skipping twenty of them would make the node look dead to its peers.
     */
    private static final long DEBT_LIFETIME_NANOS = 50 * QUANTUM_NANOS;

    private final Executor tasks;
    private final Executor afterIteration;
    private final LongSupplier nanoTime;
    private final Map<Object, Account> byClient = new HashMap<>();
    private final List<Account> accounts = new ArrayList<>();
    private final Runnable endRound = this::endRound;
    private final Runnable serveWaiting = this::serveWaiting;

    /** The placeholder account that is charged while the loop is not working for any client. */
    private final Account unattributed = new Account(this);

    private Account current = unattributed;
    private long currentSinceNanos;
    private boolean isRoundOpen;

    /**
     * A client's remaining time in the current round, and the work that it has queued for later
     * rounds.
     */
    static final class Account {
        private final Object client;
        private final SequencedSet<Runnable> waiting = new LinkedHashSet<>();
        private long creditNanos = QUANTUM_NANOS;
        private long lastTurnNanos;

        private Account(Object client) {
            this.client = client;
        }
    }

    /**
     * Creates a scheduler for one event loop.
     *
     * @param tasks runs a task on the event loop
     * @param afterIteration runs a task at the end of the current iteration, just before the loop
     *     polls its sockets
     */
    Turns(Executor tasks, Executor afterIteration, LongSupplier nanoTime) {
        this.tasks = tasks;
        this.afterIteration = afterIteration;
        this.nanoTime = nanoTime;
    }

    /**
     * Creates a scheduler for a Netty event loop. It stops scheduling rounds once the loop has shut
     * down.
     */
    static Turns of(SingleThreadEventLoop loop) {
        return new Turns(
                unlessShutDown(loop, loop),
                unlessShutDown(loop, loop::executeAfterEventLoopIteration),
                System::nanoTime);
    }

    private static Executor unlessShutDown(SingleThreadEventLoop loop, Executor executor) {
        return task -> {
            if (!loop.isShutdown()) {
                executor.execute(task);
            }
        };
    }

    /**
     * Returns whether the loop may do work for a client now. If not, the caller should queue the
     * work with {@link #await}. New work never overtakes work that the same client has already
     * queued.
     */
    boolean isTurnOf(Object client) {
        Account account = byClient.get(client);
        if (account == null) {
            return true;
        }
        return account.equals(current)
                ? account.creditNanos > nanoTime.getAsLong() - currentSinceNanos
                : account.creditNanos > 0 && account.waiting.isEmpty();
    }

    /**
     * Starts charging the event loop's time to a client. Calls may be nested.
     *
     * @return the previously active account, which the caller must pass to {@link #end} in a {@code
     *     finally} block
     */
    Account begin(Object client) {
        Account outer = current;
        switchTo(account(client));
        return outer;
    }

    /**
     * Stops charging the current client, and switches back to the account that the matching {@link
     * #begin} returned.
     */
    void end(Account outer) {
        switchTo(outer);
    }

    /**
     * Queues a task to run once in one of the client's later turns, and to be charged to that
     * client. A task that is already queued keeps its position. Every task belongs to a connection
     * or stream, so the limits on connections and streams also bound the queues.
     */
    void await(Object client, Runnable work) {
        account(client).waiting.add(work);
    }

    /** Like {@link #await}, but puts the task ahead of the client's other queued tasks. */
    void awaitFirst(Object client, Runnable work) {
        account(client).waiting.addFirst(work);
    }

    /** Ends the current client's turn by forfeiting the rest of its quantum. */
    void endTurn() {
        current.creditNanos = Math.min(current.creditNanos, 0);
    }

    /** Removes a task from a client's queue, if it is present. */
    void cancel(Object client, Runnable work) {
        Account account = byClient.get(client);
        if (account != null) {
            account.waiting.remove(work);
        }
    }

    private Account account(Object client) {
        openRound();
        Account account = byClient.get(client);
        if (account == null) {
            account = new Account(client);
            byClient.put(client, account);
            accounts.add(account);
        }
        return account;
    }

    private void switchTo(Account next) {
        if (!next.equals(current)) {
            long now = nanoTime.getAsLong();
            if (current.creditNanos >= 0) {
                current.lastTurnNanos = now;
            }
            current.creditNanos =
                    Math.max(-MAX_DEBT_NANOS, current.creditNanos - (now - currentSinceNanos));
            current = next;
            currentSinceNanos = now;
        }
    }

    private void openRound() {
        if (!isRoundOpen) {
            isRoundOpen = true;
            afterIteration.execute(endRound);
        }
    }

    /**
     * Grants each client its next quantum, and removes the clients that were inactive in this
     * round. A client without queued work is not competing for the loop, so its debt is forgiven.
     */
    private void endRound() {
        isRoundOpen = false;
        long now = nanoTime.getAsLong();
        boolean isAnyWaiting = false;
        int kept = 0;
        for (int index = 0; index < accounts.size(); index++) {
            Account account = accounts.get(index);
            boolean isWaiting = !account.waiting.isEmpty();
            if (!isWaiting && account.creditNanos == QUANTUM_NANOS) {
                byClient.remove(account.client);
            } else {
                boolean keepsDebt = isWaiting && now - account.lastTurnNanos < DEBT_LIFETIME_NANOS;
                long debtNanos = keepsDebt ? Math.max(0, -account.creditNanos) : 0;
                account.creditNanos = QUANTUM_NANOS - debtNanos;
                isAnyWaiting |= isWaiting;
                accounts.set(kept++, account);
            }
        }
        while (accounts.size() > kept) {
            accounts.removeLast();
        }
        if (isAnyWaiting) {
            tasks.execute(serveWaiting);
        }
    }

    private void serveWaiting() {
        openRound();
        for (int index = 0; index < accounts.size(); index++) {
            Account account = accounts.get(index);
            while (account.creditNanos > 0 && !account.waiting.isEmpty()) {
                switchTo(account);
                try {
                    account.waiting.removeFirst().run();
                } finally {
                    switchTo(unattributed);
                }
            }
        }
    }
}
