package io.neurocache.predict.nextkey;

import io.neurocache.base.Check;
import io.neurocache.base.Hashes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The known clients, in a table of fixed size. It is set-associative: a new client replaces the
 * least recently active of the {@value #WAYS} in its set.
 */
final class Sessions {
    private static final int WAYS = 8;

    private final @Nullable Session[] sessions;
    private final int setMask;

    Sessions(int capacity) {
        Check.argument(Integer.bitCount(capacity) == 1, "capacity is not a power of two", capacity);
        Check.argument(capacity >= WAYS, "capacity is smaller than a set", capacity);
        this.sessions = new Session[capacity];
        this.setMask = capacity / WAYS - 1;
    }

    /** Returns the session of a client, or null. */
    @Nullable Session find(long client) {
        int first = first(client);
        for (int i = first; i < first + WAYS; i++) {
            Session session = sessions[i];
            if (session != null && session.client == client) {
                return session;
            }
        }
        return null;
    }

    /** Returns the session of a client, which is created if it is new. */
    Session admit(long client) {
        Session found = find(client);
        if (found != null) {
            return found;
        }
        Session session = room(first(client));
        session.begin(client);
        return session;
    }

    private Session room(int first) {
        Session oldest = null;
        for (int i = first; i < first + WAYS; i++) {
            Session session = sessions[i];
            if (session == null) {
                Session added = new Session(i);
                sessions[i] = added;
                return added;
            }
            if (oldest == null || session.lastSeconds < oldest.lastSeconds) {
                oldest = session;
            }
        }
        return Objects.requireNonNull(oldest, "empty set");
    }

    private int first(long client) {
        return ((int) Hashes.mix(client) & setMask) * WAYS;
    }
}
