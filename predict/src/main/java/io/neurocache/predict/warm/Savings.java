package io.neurocache.predict.warm;

import io.neurocache.predict.warm.Response.Source;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The renders that one origin has been spared compared with a plain ten-minute cache, and the pages
 * that wait to be refreshed with them. This class decides when the next refresh may start.
 */
final class Savings {
    /**
     * The credit with which a site starts, which the nodes of a cluster divide among themselves. It
     * is also the largest deficit that is carried forward, because only visitors can cause one.
     */
    static final int STARTING_CREDIT = 100;

    /**
     * The credit that a node may spend without saving its state, and therefore loses in a crash.
     */
    static final int UNSAVED_CREDIT = 200;

    /** How long no refresh starts after a visitor's miss. */
    private static final double GIVE_WAY_SECONDS = 1;

    /** The longest delay that misses can cause, so that a busy site is still warmed slowly. */
    private static final double MAX_GIVE_WAY_SECONDS = 10;

    /** A render of at most this length holds up no visitor for long, so it needs no rest. */
    private static final double FAST_SECONDS = 1;

    /** A render that takes longer than this shows that the origin is struggling. */
    private static final double SLOW_SECONDS = 10;

    /** The number of failures in a row that are blamed on single pages instead of the origin. */
    static final int TOLERATED_FAILURES = 2;

    /**
     * The corresponding number of pages that are gone. Pages are often deleted together, but a
     * firewall may also answer every request with a 404 or a redirect.
     */
    static final int TOLERATED_GONE = 20;

    private static final double MIN_BACKOFF_SECONDS = 60;
    private static final double MAX_BACKOFF_SECONDS = 3_600;

    final String name;

    /** The pages that were due at the last ranking, with the highest rank first. */
    private final Queue<Page> due = new ArrayDeque<>(0);

    private long balance;
    private long savedBalance = Long.MIN_VALUE;
    private @Nullable Page running;

    /** The earliest start of the next refresh, unless visitors delay it. */
    private double restUntil = Double.NEGATIVE_INFINITY;

    private double missedAt = Double.NEGATIVE_INFINITY;

    /** When the misses that delay the next refresh began to do so. */
    private double givingWaySince = Double.NEGATIVE_INFINITY;

    private int failures;
    private double lastSeconds = Double.POSITIVE_INFINITY;
    private String lastFailedKey = "";
    private int pages;
    private int warmPages;
    private long waitsAvoided;
    private long prefetches;
    private long renders;
    private long plainRenders;

    Savings(String name, int nodes) {
        this.name = name;
        this.balance = STARTING_CREDIT / nodes;
    }

    /** Adds renders to the statistics, which include those that are not booked yet. */
    void count(int plain, int real) {
        plainRenders += plain;
        renders += real;
    }

    /**
     * Adds the renders that a plain cache would have caused, and subtracts the real ones. The
     * balance is limited to what two edits can use, so that a busy month does not pay for a burst.
     */
    void book(int plain, int real) {
        long limit = Math.max(balance, STARTING_CREDIT + 2L * pages);
        balance = Math.clamp(balance + plain - real, -STARTING_CREDIT, limit);
    }

    void avoidedWait() {
        waitsAvoided++;
    }

    void clearRanking() {
        due.clear();
        pages = 0;
        warmPages = 0;
    }

    /** Gives a page the next rank. */
    void addToRanking(Page page, boolean isWarm, boolean isDue) {
        page.rank = pages++;
        page.isWarm = isWarm;
        warmPages += isWarm ? 1 : 0;
        if (isDue) {
            due.add(page);
        }
    }

    /** Returns whether the balance covers a page and half of the pages that rank above it. */
    boolean canAfford(Page page) {
        return balance >= 1 + page.rank / 2.0;
    }

    /** Returns when the next refresh may start, or infinity if that depends on something else. */
    double nextStart() {
        if (running != null || due.isEmpty() || !canAfford(due.element())) {
            return Double.POSITIVE_INFINITY;
        }
        double afterVisitors =
                Math.min(missedAt + GIVE_WAY_SECONDS, givingWaySince + MAX_GIVE_WAY_SECONDS);
        return Math.max(restUntil, afterVisitors);
    }

    /** Delays the next refresh, because a visitor is waiting for the origin. */
    void giveWay(double now) {
        if (now >= missedAt + GIVE_WAY_SECONDS) {
            givingWaySince = now;
        }
        missedAt = now;
    }

    Page takeNext() {
        return due.remove();
    }

    void started(Page page) {
        running = page;
    }

    boolean isRefreshing(String key) {
        return running != null && running.key.equals(key);
    }

    /**
     * Pays for the running refresh, and returns its page.
     *
     * @param tolerated the number of failures in a row after which this one pauses the refreshes
     */
    Page ended(Response response, int tolerated, double now) {
        Page page = Objects.requireNonNull(running);
        running = null;
        if (response.lifetimeSeconds() > 0 && !page.isWarm) {
            page.isWarm = true;
            warmPages++;
        }
        if (response.source() == Source.CACHE) {
            return page;
        }
        // Resting for as long as the refresh took leaves even a single worker to the visitors for
        // half of the time. A single slow render says little, so the faster of the last two counts.
        double seconds = Math.min(response.waitedSeconds(), lastSeconds);
        lastSeconds = response.waitedSeconds();
        if (seconds > FAST_SECONDS) {
            restUntil = Math.max(restUntil, now + Math.min(seconds, SLOW_SECONDS));
        }
        givingWaySince = now;
        if (response.source() != Source.PEER) {
            prefetches++;
            count(0, 1);
            book(0, 1);
        }
        if (response.lifetimeSeconds() == 0 || seconds > SLOW_SECONDS) {
            backOff(tolerated, now);
        } else {
            failures = 0;
        }
        return page;
    }

    /** Records a server error for a visitor. One broken page does not count again and again. */
    void failed(String key, double now) {
        if (!key.equals(lastFailedKey)) {
            lastFailedKey = key;
            restUntil = Math.max(restUntil, now + MIN_BACKOFF_SECONDS);
        }
    }

    private void backOff(int tolerated, double now) {
        failures++;
        if (failures > tolerated) {
            double seconds = Math.scalb(MIN_BACKOFF_SECONDS, failures - tolerated - 1);
            restUntil = now + Math.min(seconds, MAX_BACKOFF_SECONDS);
        }
    }

    PageStats stats() {
        return new PageStats(
                pages, warmPages, waitsAvoided, prefetches, renders, plainRenders, balance);
    }

    /** Returns whether a restart would now bring back credit that has been spent. */
    boolean isBelowSaved() {
        return savedBalance > 0 && balance < savedBalance;
    }

    void write(DataOutput out, PageWarmer.Save kind) throws IOException {
        long withheld = kind == PageWarmer.Save.FINAL ? 0 : Math.clamp(balance, 0, UNSAVED_CREDIT);
        savedBalance = balance - withheld - (running == null ? 0 : 1);
        out.writeUTF(name);
        out.writeLong(savedBalance);
    }

    static Savings read(DataInput in) throws IOException {
        var savings = new Savings(in.readUTF(), 1);
        savings.balance = in.readLong();
        savings.savedBalance = savings.balance;
        return savings;
    }
}
