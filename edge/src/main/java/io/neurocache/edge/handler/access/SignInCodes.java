package io.neurocache.edge.handler.access;

import io.neurocache.base.Sha256;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The one-time codes in links to the dashboard. A code starts one session with the rights of the
 * token for which it was issued, and allows nothing else. Only the node that issued it accepts it.
 */
final class SignInCodes {
    /** Links stay in terminals and logs, where others may find them later. */
    static final Duration LIFETIME = Duration.ofMinutes(15);

    /** At this limit, a new code replaces the oldest code of the same token. */
    static final int MAX_PER_TOKEN = 8;

    private final InstantSource clock;

    /** The oldest comes first. Guarded by this. */
    private final List<Code> codes = new ArrayList<>();

    private record Code(String hash, String token, long endMillis) {}

    SignInCodes(InstantSource clock) {
        this.clock = clock;
    }

    /** Returns a new code for the token with this hash. */
    synchronized String issue(String token) {
        removeExpired();
        List<Code> earlier = codes.stream().filter(code -> code.token.equals(token)).toList();
        if (earlier.size() == MAX_PER_TOKEN) {
            codes.remove(earlier.getFirst());
        }
        // A code looks like a token, so the edge never passes it on to an origin.
        String secret = AccessTokens.generate();
        codes.add(new Code(Sha256.hex(secret), token, clock.millis() + LIFETIME.toMillis()));
        return secret;
    }

    /** Uses up a code. Returns the hash of its token; null if it is unknown, used or expired. */
    synchronized @Nullable String redeem(String secret) {
        removeExpired();
        String hash = Sha256.hex(secret);
        for (int i = 0; i < codes.size(); i++) {
            if (codes.get(i).hash.equals(hash)) {
                return codes.remove(i).token;
            }
        }
        return null;
    }

    /** Ends all codes. */
    synchronized void clear() {
        codes.clear();
    }

    private void removeExpired() {
        codes.removeIf(code -> code.endMillis <= clock.millis());
    }
}
