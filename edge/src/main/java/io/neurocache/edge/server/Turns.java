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
 * Shares the time of one event loop among client addresses, by deficit round robin (Shreedhar and
 * Varghese, 1995).
 *
 * <p>Netty is fair to sockets: it visits each one that is ready, and handles all that it has read
 * there. A client with a thousand connections, or a thousand pipelined requests, thus gets a
 * thousand turns before the next visitor gets one. Here, each iteration of the loop is a round in
 * which every address may use {@link #QUANTUM_NANOS}, on all its connections together. Work that
 * arrives after that waits in the address's queue until a later round. Between two rounds the loop
 * polls its sockets, so it notices other clients at once.
 *
 * <p>Work is never interrupted. An address that has used more than its quantum and wants more skips
 * rounds until it has paid the rest back. A round in which nobody works costs only one system call,
 * so the loop never idles while work is waiting, and a client that is alone gets all of its time.
 *
 * <p>Clients are identified by the same keys as in {@link io.neurocache.base.Budget}. An address
 * takes memory here only while it is working or waiting. Confined to its event loop.
 */
final class Turns {
    static final long QUANTUM_NANOS = 1_000_000;

    /** Time is measured by the clock, so this limits what a pause of the JVM can cost a client. */
    static final long MAX_DEBT_NANOS = 20 * QUANTUM_NANOS;

    private final Executor tasks;
    private final Executor afterIteration;
    private final LongSupplier nanoTime;
    private final Map<Object, Account> byClient = new HashMap<>();
    private final List<Account> accounts = new ArrayList<>();
    private final Runnable endRound = this::endRound;
    private final Runnable serveWaiting = this::serveWaiting;

    /** The account for the time in which the loop works for no client. */
    private final Account nobody = new Account(this);

    private Account current = nobody;
    private long currentSinceNanos;
    private boolean isRoundOpen;

    /** The time that a client has left in this round, and its work that waits for another. */
    static final class Account {
        private final Object client;
        private final SequencedSet<Runnable> waiting = new LinkedHashSet<>();
        private long creditNanos = QUANTUM_NANOS;

        private Account(Object client) {
            this.client = client;
        }
    }

    /**
     * Creates the turns of a loop.
     *
     * @param tasks runs a task of the loop
     * @param afterIteration runs a task after all others, just before the loop polls its sockets
     */
    Turns(Executor tasks, Executor afterIteration, LongSupplier nanoTime) {
        this.tasks = tasks;
        this.afterIteration = afterIteration;
        this.nanoTime = nanoTime;
    }

    /** Creates the turns of a loop. Rounds stop once the loop has shut down and takes no tasks. */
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
     * Returns whether the loop may work for a client now. If not, the work should {@link #await}
     * its turn. New work never overtakes the waiting work of the same client.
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
     * Starts to charge a client for the time of the loop. Calls may be nested.
     *
     * @return what the caller must pass to {@link #end}, in a {@code finally} block
     */
    Account begin(Object client) {
        Account outer = current;
        switchTo(account(client));
        return outer;
    }

    /** Stops charging the client of the matching {@link #begin}. */
    void end(Account outer) {
        switchTo(outer);
    }

    /**
     * Runs some work once, in a later turn of a client and at its expense. Work that is already
     * waiting keeps its place. Each piece of work belongs to a connection or stream, so their
     * limits also bound the queues.
     */
    void await(Object client, Runnable work) {
        account(client).waiting.add(work);
    }

    /** Gives up what is left of the quantum of the client that is being charged. */
    void endTurn() {
        current.creditNanos = Math.min(current.creditNanos, 0);
    }

    /** Removes work from the queue of a client, if it is waiting there. */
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
     * Gives each client its next quantum, and forgets those that have done nothing this round. A
     * client without waiting work is not competing for the loop, so it carries no debt over.
     */
    private void endRound() {
        isRoundOpen = false;
        boolean isAnyWaiting = false;
        int kept = 0;
        for (int index = 0; index < accounts.size(); index++) {
            Account account = accounts.get(index);
            boolean isWaiting = !account.waiting.isEmpty();
            if (!isWaiting && account.creditNanos == QUANTUM_NANOS) {
                byClient.remove(account.client);
            } else {
                long debtNanos = isWaiting ? Math.max(0, -account.creditNanos) : 0;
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
                    switchTo(nobody);
                }
            }
        }
    }
}
