package io.neurocache.predict.record;

import io.neurocache.base.Sha256;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.crypto.Mac;
import org.jspecify.annotations.Nullable;

/**
 * Replaces clients with pseudonyms: the first 32 bits of HMAC-SHA-256 (RFC 2104), with a key that
 * is never stored and is replaced every {@value #HOURS} hours. A reader of the records can link a
 * client's requests of one day, but cannot identify the client or link different days.
 */
public final class Pseudonyms {
    private static final int HOURS = 24;
    private static final long KEY_LIFETIME_MILLIS = HOURS * 3_600_000L;
    private static final int MAX_REMEMBERED = 4_096;

    private static final int KEY_BYTES = 32;

    private final SecureRandom random;
    private @Nullable Mac mac;
    private final Map<Long, Integer> remembered =
            new LinkedHashMap<>(64, .75f, true) {
                @Override
                protected boolean removeEldestEntry(Map.Entry<Long, Integer> eldest) {
                    return size() > MAX_REMEMBERED;
                }
            };
    private long since;

    /**
     * Creates pseudonyms.
     *
     * @param random source of the keys
     */
    public Pseudonyms(SecureRandom random) {
        this.random = random;
    }

    /**
     * Returns a client's pseudonym at a time.
     *
     * @param client identifies the client
     * @param millis since the epoch; the key is also replaced if the clock is set back
     */
    public int of(long client, long millis) {
        if (mac == null || millis - since >= KEY_LIFETIME_MILLIS || millis < since) {
            byte[] key = new byte[KEY_BYTES];
            random.nextBytes(key);
            mac = Sha256.newMac(key);
            remembered.clear();
            since = millis;
        }
        Integer known = remembered.get(client);
        if (known == null) {
            byte[] code = mac.doFinal(ByteBuffer.allocate(Long.BYTES).putLong(client).array());
            known = ByteBuffer.wrap(code).getInt();
            remembered.put(client, known);
        }
        return known;
    }
}
