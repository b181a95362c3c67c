package io.neurocache.edge.cache.fill;

import io.neurocache.edge.http.rules.Slice;
import java.net.InetAddress;

/**
 * The amount that one fill adds to the debt of the client that started it ({@link
 * OriginAllowance}).
 *
 * <p>Bytes are charged as soon as their number is known, before they arrive, so that concurrent
 * requests cannot all pass the same check. The charge is corrected when the fill ends. Prefetches
 * have a budget of their own, and copies from a peer's cache cost the origin nothing, so neither is
 * charged.
 *
 * <p>Confined to the fill's event loop.
 */
final class FetchCharge {
    /**
     * An estimate of the bytes that are already in flight when a response is canceled. A body up to
     * this size is always stored, because passing it on would save nothing.
     */
    static final long IN_FLIGHT_BYTES = 1 << 20;

    private final OriginAllowance allowance;
    private final InetAddress client;
    private final String key;
    private boolean isFree;

    /** The length of the body in bytes; 0 before the head, and -1 if it is unknown. */
    private long length;

    private long storedBytes;
    private long relayedBytes;
    private long chargedBytes;

    FetchCharge(OriginAllowance allowance, FillRequest request) {
        this.allowance = allowance;
        this.client = request.client().visitor().address();
        this.key = request.key();
        this.isFree = request.isPrefetch();
    }

    /** Records that the request is sent. The size of a slice is known at that point. */
    void started() {
        Slice slice = Slice.ofKey(key);
        if (slice != null) {
            charge(slice.length());
        }
    }

    /** Records the head of the response, given the length of its body or -1. */
    void responded(ResponseSource source, long bodyLength) {
        length = bodyLength;
        if (source.isPeerCache()) {
            charge(0);
            isFree = true;
        }
    }

    /**
     * Returns whether the body must be passed on at the client's pace instead of being stored. This
     * fill's own bytes do not count, so a client without debt can have an object of any size
     * stored. A slice was permitted before it was requested.
     */
    boolean isDenied() {
        return !isFree
                && Math.max(length, storedBytes) > IN_FLIGHT_BYTES
                && (length < 0 || chargedBytes == 0)
                && allowance.debtBytes(client) - chargedBytes > OriginAllowance.BYTES;
    }

    /** Records that a body is going to be stored, given its length or -1. */
    void storing(long bodyLength) {
        charge(Math.max(0, bodyLength));
    }

    /** Records bytes that the client gets from the cache, if it reads them. */
    void received(int bytes) {
        storedBytes += bytes;
        charge(Math.max(chargedBytes, storedBytes));
    }

    /** Records bytes that are passed straight to the client. */
    void relayed(int bytes) {
        relayedBytes += bytes;
    }

    /** Charges what was really fetched. Called once, when the fill ends. */
    void close() {
        long missing = length - storedBytes - relayedBytes;
        charge(storedBytes + Math.clamp(missing, 0, IN_FLIGHT_BYTES));
    }

    private void charge(long totalBytes) {
        if (!isFree && totalBytes != chargedBytes) {
            allowance.add(client, totalBytes - chargedBytes);
            chargedBytes = totalBytes;
        }
    }
}
