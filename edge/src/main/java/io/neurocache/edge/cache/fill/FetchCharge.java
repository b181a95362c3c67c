package io.neurocache.edge.cache.fill;

import io.neurocache.edge.http.rules.Slice;
import java.net.InetAddress;

/**
 * Tracks the bytes that a {@link Fill} charges against the {@link OriginAllowance} of the client
 * that started the fill.
 *
 * <p>Bytes are charged in advance, as soon as the size is known, so that concurrent requests cannot
 * all pass the same allowance check. The charge is corrected when the fill ends. Prefetches other
 * than read-ahead are not charged because they have a separate budget, and responses from a peer's
 * cache are not charged because they cost the origin nothing.
 *
 * <p>Instances are confined to the fill's event loop.
 */
final class FetchCharge {
    /**
     * An estimate of how many bytes are already in flight when a response is canceled. Bodies up to
     * this size are stored regardless of the allowance, because passing them through would not save
     * any traffic.
     */
    static final long IN_FLIGHT_BYTES = 1 << 20;

    private final OriginAllowance allowance;
    private final InetAddress client;
    private final String key;
    private boolean isFree;

    /**
     * The length of the body in bytes, or -1 if it is unknown. It is 0 until the response headers
     * arrive.
     */
    private long length;

    private long storedBytes;
    private long relayedBytes;
    private long chargedBytes;

    FetchCharge(OriginAllowance allowance, FillRequest request) {
        this.allowance = allowance;
        this.client = request.client().visitor().address();
        this.key = request.key();
        this.isFree = !request.terms().isCharged();
    }

    /**
     * Records that the request is being sent. A slice of a large object is charged immediately,
     * because its size is already known.
     */
    void started() {
        Slice slice = Slice.ofKey(key);
        if (slice != null) {
            charge(slice.length());
        }
    }

    /**
     * Records that the response headers have arrived.
     *
     * @param bodyLength the length of the body in bytes, or -1 if it is unknown
     */
    void responded(ResponseSource source, long bodyLength) {
        length = bodyLength;
        if (source.isPeerCache()) {
            charge(0);
            isFree = true;
        }
    }

    /**
     * Returns whether the body must be passed through at the client's pace instead of being stored.
     * This fill's own bytes are excluded from the check, so a client with no prior debt can cause
     * an object of any size to be stored. Slices are exempt because they are checked before they
     * are requested.
     */
    boolean isDenied() {
        return !isFree
                && Math.max(length, storedBytes) > IN_FLIGHT_BYTES
                && (length < 0 || chargedBytes == 0)
                && allowance.debtBytes(client) - chargedBytes > OriginAllowance.BYTES;
    }

    /**
     * Charges for a body that is about to be stored.
     *
     * @param bodyLength the length of the body in bytes, or -1 if it is unknown
     */
    void storing(long bodyLength) {
        charge(Math.max(0, bodyLength));
    }

    /**
     * Records bytes that were received to be stored, whether or not the client goes on to read
     * them.
     */
    void received(int bytes) {
        storedBytes += bytes;
        charge(Math.max(chargedBytes, storedBytes));
    }

    /** Records bytes that are passed straight to the client. */
    void relayed(int bytes) {
        relayedBytes += bytes;
    }

    /**
     * Records that the body will be neither stored nor read. If its length is unknown, it is
     * assumed to be large.
     */
    void discardingBody() {
        length = length < 0 ? IN_FLIGHT_BYTES : length;
    }

    /**
     * Corrects the charge to reflect the bytes that were actually fetched. This is called once,
     * when the fill ends.
     */
    void close() {
        long missing = length - storedBytes - relayedBytes;
        charge(storedBytes + Math.clamp(missing, 0, IN_FLIGHT_BYTES));
    }

    /** Returns the number of body bytes that have arrived so far. */
    long receivedBytes() {
        return storedBytes + relayedBytes;
    }

    private void charge(long totalBytes) {
        if (!isFree && totalBytes != chargedBytes) {
            allowance.add(client, totalBytes - chargedBytes);
            chargedBytes = totalBytes;
        }
    }
}
