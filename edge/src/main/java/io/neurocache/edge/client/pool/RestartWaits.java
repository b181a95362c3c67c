package io.neurocache.edge.client.pool;

import io.netty.channel.EventLoop;
import io.neurocache.base.Budget;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds the calls that are waiting for an origin to restart. The calls take turns reconnecting, so
 * the rate of connection attempts does not grow with their number. As soon as a server responds to
 * any request, all waiting calls proceed.
 *
 * <p>This class is thread-safe, but each {@link Wait} is confined to its call's event loop.
 */
final class RestartWaits {
    /** The maximum number of waiting calls on this node, which clients share fairly. */
    static final int MAX_CALLS = 1024;

    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Counts the waiting calls. Access is synchronized on this budget. */
    private final Budget budget = new Budget(MAX_CALLS);

    /**
     * Starts waiting for one of the servers, or returns null if too many calls are waiting.
     *
     * @param deadlineNanos the time at which to stop waiting, on the event loop's clock
     * @param retry runs once on the event loop when the wait ends, unless it was canceled
     */
    @Nullable Wait start(
            EventLoop loop,
            Object client,
            List<OriginServer> servers,
            long deadlineNanos,
            Runnable retry) {
        Budget.Account account;
        synchronized (budget) {
            // No callback is needed, because each wait polls whether its budget account has been
            // revoked.
            account = budget.open(client, () -> {});
            if (!account.charge(1)) {
                account.close();
                return null;
            }
        }
        return new Wait(loop, account, servers, deadlineNanos, retry);
    }

    /** One call's wait between two connection attempts. */
    final class Wait {
        private final Budget.Account account;
        private final Future<?> timer;
        private boolean isLast;

        private Wait(
                EventLoop loop,
                Budget.Account account,
                List<OriginServer> servers,
                long deadlineNanos,
                Runnable retry) {
            this.account = account;
            Runnable check =
                    () -> {
                        long now = loop.ticker().nanoTime();
                        if (now >= deadlineNanos
                                || isRevoked()
                                || servers.stream()
                                        .anyMatch(each -> each.tryReconnect(now, INTERVAL_NANOS))) {
                            isLast = isRevoked();
                            cancel();
                            retry.run();
                        }
                    };
            this.timer =
                    loop.scheduleWithFixedDelay(
                            check, INTERVAL_NANOS, INTERVAL_NANOS, TimeUnit.NANOSECONDS);
        }

        private boolean isRevoked() {
            synchronized (budget) {
                return account.held() == 0;
            }
        }

        /**
         * Returns whether this wait was ended early because too many calls were waiting. If so, the
         * call must not wait again.
         */
        boolean isLast() {
            return isLast;
        }

        /** Ends the wait without retrying. Does nothing if the wait has already ended. */
        void cancel() {
            timer.cancel(false);
            synchronized (budget) {
                account.close();
            }
        }
    }
}
