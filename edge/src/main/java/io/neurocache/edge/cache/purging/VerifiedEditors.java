package io.neurocache.edge.cache.purging;

import io.neurocache.base.Pace;
import io.neurocache.base.Sha256;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.SequencedSet;

/**
 * Remembers the login cookies with which the origin has served a page that only editors can open. A
 * stranger cannot forge a write that carries such a cookie, even if anyone could get the write's
 * response.
 *
 * <p>The editors of a host share an allowance of writes, because a script in an open admin page may
 * keep sending requests that look like edits. A cookie that this node has not seen or has evicted
 * is merely unverified, so nothing needs to be saved or sent to other nodes.
 *
 * <p>This class is thread-safe.
 */
final class VerifiedEditors {
    private static final int MAX_ENTRIES = 4096;

    /** The most cookies of one request that are looked up, which bounds the cost of hashing. */
    private static final int MAX_COOKIES = 200;

    private static final int BURST = 100;
    private static final Duration SUSTAINED_INTERVAL = Duration.ofMinutes(1);

    /** The digests of the cookies, from the least to the most recently verified. */
    private final SequencedSet<String> digests = new LinkedHashSet<>();

    /** The allowance of each host, from the least to the most recently used. */
    private final SequencedMap<String, Pace> allowances = new LinkedHashMap<>();

    /** Records that cookies, each in the form {@code name=value}, belong to an editor of a host. */
    void add(String host, List<String> cookies) {
        List<String> added = digestsOf(host, cookies);
        synchronized (this) {
            added.forEach(digests::addLast);
            while (digests.size() > MAX_ENTRIES) {
                digests.removeFirst();
            }
        }
    }

    /**
     * Returns whether a write comes from a verified editor and is within the host's allowance, and
     * counts it if so. Once the allowance is used up, the writes have to pause for a minute.
     */
    boolean admit(String host, Fields request, long nowNanos) {
        List<String> sent = digestsOf(host, Tokens.cookies(request));
        synchronized (this) {
            if (sent.stream().noneMatch(digests::contains)) {
                return false;
            }
            Pace allowance =
                    allowances.computeIfAbsent(
                            host, _ -> new Pace(BURST, SUSTAINED_INTERVAL, nowNanos));
            allowances.putLast(host, allowance);
            if (allowances.size() > MAX_ENTRIES) {
                allowances.pollFirstEntry();
            }
            if (allowance.tryTake(nowNanos)) {
                return true;
            }
            allowance.empty(nowNanos);
            return false;
        }
    }

    private static List<String> digestsOf(String host, List<String> cookies) {
        return cookies.stream()
                .limit(MAX_COOKIES)
                .map(cookie -> HexFormat.of().formatHex(Sha256.of(host + " " + cookie)))
                .toList();
    }
}
