package io.neurocache.predict.record;

import io.neurocache.base.Check;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A response sent to a client.
 *
 * @param millis time in milliseconds since the epoch
 * @param client a salted hash that identifies the client; it cannot be traced to an address, and
 *     changes with the salt
 * @param key the requested key
 * @param bytes size of the object's whole body, or {@link #UNKNOWN_BYTES}
 * @param kind where the response came from
 * @param waitedMicros how long the cache waited for an origin or another edge, 0 if it did not
 */
public record AccessRecord(
        long millis, int client, String key, long bytes, ResponseKind kind, int waitedMicros) {
    /** The size of an object whose length was unknown when its header was sent. */
    public static final long UNKNOWN_BYTES = -1;

    public AccessRecord {
        Check.argument(bytes >= UNKNOWN_BYTES, "bytes must not be negative", bytes);
        Check.argument(waitedMicros >= 0, "waitedMicros must not be negative", waitedMicros);
    }

    /** Where a response came from. */
    public enum ResponseKind {
        /** From the cache, without revalidation. */
        HIT(0),
        /** Fetched, and stored if the policy admitted it. */
        FETCHED(1),
        /** From the cache, after the origin had confirmed it. */
        REVALIDATED(2),
        /** Fetched, and not cacheable. */
        NOT_STORED(3),
        /** No origin sent a usable response. That is not recorded. */
        FAILED(4);

        /** The value in files; must never be changed or reused. */
        final int code;

        ResponseKind(int code) {
            this.code = code;
        }

        /** Returns the kind with a code, or null. */
        static @Nullable ResponseKind ofCode(int code) {
            return Arrays.stream(values()).filter(each -> each.code == code).findAny().orElse(null);
        }
    }
}
