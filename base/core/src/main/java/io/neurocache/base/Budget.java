package io.neurocache.base;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A limited resource that clients share, such as bytes of memory or connections.
 *
 * <p>Whatever holds a part of the resource for a client has an {@link Account}, and charges it
 * before it takes more. While there is enough, one client may have all of it. When there is not,
 * the client that holds most loses its largest account, until the charge fits. This is max-min
 * fairness: a client that holds less than the capacity divided by the number of clients never
 * loses. Among equals, the client or account that has held its amount longest loses.
 *
 * <p>While there is enough, a charge takes constant time. The order of clients and accounts is only
 * brought up to date when the resource is short, in logarithmic time for each one that has changed.
 *
 * <p>Not thread-safe. The callback of a revoked account runs within another account's {@link
 * Account#charge}, and may use the budget.
 */
public final class Budget {
    private final long capacity;
    private final Map<Object, Client> clients = new HashMap<>();
    private final Ranking<Client> ranking = new Ranking<>();
    private long used;
    private long changes;

    /** Creates a budget of a positive capacity, in any unit. */
    public Budget(long capacity) {
        Check.argument(capacity > 0, "the capacity must be positive", capacity);
        this.capacity = capacity;
    }

    /**
     * Returns the key of the client that an address belongs to. For IPv6 that is the /64 network,
     * because a single subscriber has all of its addresses.
     */
    public static Object clientOf(InetAddress address) {
        return address instanceof Inet6Address
                ? (Object) ByteBuffer.wrap(address.getAddress()).getLong()
                : address;
    }

    /**
     * Opens an empty account, which must be closed.
     *
     * @param client any key with {@code equals}, usually from {@link #clientOf}
     * @param onRevoked frees what the account held. Called at most once, after the budget has
     *     closed the account, and not if the account's own charge fails
     */
    public Account open(Object client, Runnable onRevoked) {
        return new Account(clients.computeIfAbsent(client, Client::new), onRevoked);
    }

    /** Returns the sum of all accounts, at most the capacity. */
    public long used() {
        return used;
    }

    /** Returns how much can be charged without revoking an account. */
    public long available() {
        return capacity - used;
    }

    /** Returns the sum of a client's accounts. */
    public long heldBy(Object client) {
        Client found = clients.get(client);
        return found == null ? 0 : found.held;
    }

    /** Returns the key of the client that holds most; null if no account is open. */
    public @Nullable Object largestClient() {
        return clients.isEmpty() ? null : ranking.largest().key;
    }

    /** Revokes the largest account of that client. At least one account must be open. */
    public void revokeLargest() {
        Account loser = ranking.largest().accounts.largest();
        loser.close();
        loser.onRevoked.run();
    }

    /** What one connection, request or other unit of work holds. */
    public final class Account extends Holder {
        private final Client client;
        private final Runnable onRevoked;
        private boolean isClosed;

        private Account(Client client, Runnable onRevoked) {
            this.client = client;
            this.onRevoked = onRevoked;
            client.accounts.change(this, 0, ++changes);
            if (client.accountCount++ == 0) {
                ranking.change(client, 0, changes);
            }
        }

        /**
         * Takes an amount. If the resource is short, first revokes accounts of the clients that
         * hold most, counting this amount.
         *
         * @return false if this account is the one to lose, or is closed. Nothing is charged then,
         *     and an open account keeps what it had
         */
        public boolean charge(long amount) {
            Check.argument(amount >= 0, "the amount must not be negative", amount);
            while (!isClosed && amount > available()) {
                Account loser = amount > capacity - held ? this : loser(amount);
                if (loser == this) {
                    return false;
                }
                loser.close();
                loser.onRevoked.run();
            }
            if (!isClosed) {
                add(amount);
            }
            return !isClosed;
        }

        private Account loser(long amount) {
            add(amount);
            Account loser = ranking.largest().accounts.largest();
            add(-amount);
            return loser;
        }

        /** Returns an amount that was charged. Does nothing once the account is closed. */
        public void release(long amount) {
            if (!isClosed) {
                Check.argument(amount >= 0 && amount <= held, "more than was charged", amount);
                add(-amount);
            }
        }

        /** Charges or releases the difference to an amount; see {@link #charge}. */
        public boolean resize(long amount) {
            if (amount > held) {
                return charge(amount - held);
            }
            release(held - amount);
            return !isClosed;
        }

        /** Marks the account and its client as in use now, so that they lose last among equals. */
        public void touch() {
            if (!isClosed) {
                change(0);
            }
        }

        public long held() {
            return held;
        }

        /** Releases everything. Later calls do nothing. */
        public void close() {
            if (isClosed) {
                return;
            }
            add(-held);
            isClosed = true;
            client.accounts.remove(this);
            if (--client.accountCount == 0) {
                ranking.remove(client);
                clients.remove(client.key);
            }
        }

        private void add(long amount) {
            if (amount != 0) {
                change(amount);
            }
        }

        private void change(long amount) {
            used += amount;
            changes++;
            client.accounts.change(this, amount, changes);
            ranking.change(client, amount, changes);
        }
    }

    private static final class Client extends Holder {
        final Object key;
        final Ranking<Account> accounts = new Ranking<>();
        int accountCount;

        Client(Object key) {
            this.key = key;
        }
    }

    abstract static class Holder {
        long held;
        long changedAt;

        /** The two values by which it is sorted; 0 before the first time. */
        long rankedHeld;

        long rankedAt;

        /** The index among the changed members; -1 if its place is up to date. */
        int changedIndex = -1;
    }

    /** A sorted set that applies changes of its members only when the largest is needed. */
    private static final class Ranking<T extends Holder> {
        private static final Comparator<Holder> LOSERS_FIRST =
                Comparator.<Holder>comparingLong(each -> -each.rankedHeld)
                        .thenComparingLong(each -> each.rankedAt);

        private final SortedSet<T> sorted = new TreeSet<>(LOSERS_FIRST);
        private final List<T> changed = new ArrayList<>(2);

        /** Adds or changes a member. No two changes have the same time. */
        void change(T member, long amount, long now) {
            member.held += amount;
            member.changedAt = now;
            if (member.changedIndex < 0) {
                member.changedIndex = changed.size();
                changed.add(member);
            }
        }

        void remove(T member) {
            if (member.rankedAt > 0) {
                sorted.remove(member);
            }
            if (member.changedIndex >= 0) {
                T moved = changed.removeLast();
                if (member.changedIndex < changed.size()) {
                    moved.changedIndex = member.changedIndex;
                    changed.set(moved.changedIndex, moved);
                }
            }
        }

        T largest() {
            while (!changed.isEmpty()) {
                T member = changed.removeLast();
                sorted.remove(member);
                member.changedIndex = -1;
                member.rankedHeld = member.held;
                member.rankedAt = member.changedAt;
                sorted.add(member);
            }
            return sorted.first();
        }
    }
}
