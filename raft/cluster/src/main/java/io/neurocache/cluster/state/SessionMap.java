package io.neurocache.cluster.state;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.neurocache.base.Check;
import io.neurocache.base.Hashes;
import java.util.Arrays;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A compact map from client names to sessions, kept in least-recently-used order for {@link
 * SessionTable}.
 *
 * <p>Every purge and every upload creates a session with a short name and a single result. This map
 * packs such a session into 73 bytes of array space, whereas ordinary objects would take about 700
 * bytes.
 */
final class SessionMap {
    /**
     * Marks the end of a hash chain. This slot holds no session; it is the sentinel of the circular
     * LRU list.
     */
    private static final int NONE = 0;

    private static final int MAX_PACKED_CHARS = 40;
    private static final int GROWTH = 8;

    private final int maxSessions;
    private final long hashSeed;

    /** The first slot of each hash chain, indexed by bucket. */
    private int[] buckets = new int[1];

    // These arrays are indexed by slot. Free slots are linked in a separate chain.
    private int[] nextInChain = new int[1];
    private int[] older = new int[1];
    private int[] newer = new int[1];
    private int[] hashes = {};
    private byte[] names = {};
    private byte[] nameLengths = {};
    private long[] results = {};
    private @Nullable Unpacked[] unpacked = {};

    private int firstFree = NONE;
    private int size;

    /** A session that cannot be packed into the arrays and is kept as an object instead. */
    private record Unpacked(String client, ClientSession session) {}

    /**
     * Creates an empty map.
     *
     * @param maxSessions the expected maximum number of sessions; the arrays grow beyond this size
     *     only if more sessions are actually added
     * @param hashSeed a number that clients cannot guess. It does not affect the LRU order.
     */
    SessionMap(int maxSessions, long hashSeed) {
        this.maxSessions = maxSessions;
        this.hashSeed = hashSeed;
    }

    int size() {
        return size;
    }

    /**
     * Returns a client's session and marks it as the most recently used, or returns null if the
     * client has no session. The result may be a copy, so the caller must call {@link #put} after
     * modifying it.
     */
    @Nullable ClientSession get(String client) {
        int slot = find(client);
        if (slot == NONE) {
            return null;
        }
        unlink(slot);
        linkAsNewest(slot);
        return session(slot);
    }

    /**
     * Stores a client's session. An existing session keeps its position in the LRU order, and a new
     * session becomes the most recently used.
     */
    void put(String client, ClientSession session) {
        int slot = find(client);
        if (slot == NONE) {
            slot = allocate(hash(client));
        }
        if (session.isPackable()
                && client.length() <= MAX_PACKED_CHARS
                && client.chars().allMatch(each -> each <= Byte.MAX_VALUE)) {
            System.arraycopy(
                    client.getBytes(US_ASCII), 0, names, slot * MAX_PACKED_CHARS, client.length());
            nameLengths[slot] = (byte) client.length();
            results[slot] = session.pack();
            unpacked[slot] = null;
        } else {
            unpacked[slot] = new Unpacked(client, session);
        }
    }

    /** Removes and returns the least recently used session. The map must not be empty. */
    Map.Entry<String, ClientSession> removeOldest() {
        Check.state(size > 0, "the session map is empty");
        int slot = newer[NONE];
        Map.Entry<String, ClientSession> oldest = Map.entry(client(slot), session(slot));
        unlink(slot);
        unchain(slot);
        free(slot);
        size--;
        return oldest;
    }

    /** Visits all sessions, from the least to the most recently used. */
    void forEach(BiConsumer<String, ClientSession> visitor) {
        for (int slot = newer[NONE]; slot != NONE; slot = newer[slot]) {
            visitor.accept(client(slot), session(slot));
        }
    }

    private String client(int slot) {
        Unpacked entry = unpacked[slot];
        return entry != null
                ? entry.client()
                : new String(names, slot * MAX_PACKED_CHARS, nameLengths[slot], US_ASCII);
    }

    private ClientSession session(int slot) {
        Unpacked entry = unpacked[slot];
        return entry != null ? entry.session() : ClientSession.unpack(results[slot]);
    }

    private int find(String client) {
        int hash = hash(client);
        int slot = buckets[bucket(hash)];
        while (slot != NONE && !(hashes[slot] == hash && client(slot).equals(client))) {
            slot = nextInChain[slot];
        }
        return slot;
    }

    /**
     * Hashes a name with a secret seed. Clients choose their names and the nonces of their purges,
     * so with {@link String#hashCode} they could put all sessions into one chain and stall Raft's
     * event loop on every server.
     */
    private int hash(String client) {
        long hash = hashSeed;
        for (int i = 0; i < client.length(); i++) {
            hash = Hashes.mix(hash ^ client.charAt(i));
        }
        return (int) hash;
    }

    private int bucket(int hash) {
        return Math.floorMod(hash, buckets.length);
    }

    private int allocate(int hash) {
        if (firstFree == NONE) {
            grow();
        }
        int slot = firstFree;
        firstFree = nextInChain[slot];
        hashes[slot] = hash;
        chain(slot);
        linkAsNewest(slot);
        size++;
        return slot;
    }

    private void free(int slot) {
        unpacked[slot] = null;
        nextInChain[slot] = firstFree;
        firstFree = slot;
    }

    private void grow() {
        int wanted = GROWTH * buckets.length;
        int slots = size < maxSessions ? Math.min(wanted, maxSessions + 1) : wanted;
        buckets = new int[slots];
        nextInChain = new int[slots];
        older = Arrays.copyOf(older, slots);
        newer = Arrays.copyOf(newer, slots);
        hashes = Arrays.copyOf(hashes, slots);
        names = Arrays.copyOf(names, slots * MAX_PACKED_CHARS);
        nameLengths = Arrays.copyOf(nameLengths, slots);
        results = Arrays.copyOf(results, slots);
        unpacked = Arrays.copyOf(unpacked, slots);
        for (int slot = 1; slot < slots; slot++) {
            if (slot <= size) {
                chain(slot);
            } else {
                free(slot);
            }
        }
    }

    private void chain(int slot) {
        int bucket = bucket(hashes[slot]);
        nextInChain[slot] = buckets[bucket];
        buckets[bucket] = slot;
    }

    private void unchain(int slot) {
        int bucket = bucket(hashes[slot]);
        int before = buckets[bucket];
        if (before == slot) {
            buckets[bucket] = nextInChain[slot];
            return;
        }
        while (nextInChain[before] != slot) {
            before = nextInChain[before];
        }
        nextInChain[before] = nextInChain[slot];
    }

    private void linkAsNewest(int slot) {
        older[slot] = older[NONE];
        newer[slot] = NONE;
        newer[older[NONE]] = slot;
        older[NONE] = slot;
    }

    private void unlink(int slot) {
        newer[older[slot]] = newer[slot];
        older[newer[slot]] = older[slot];
    }
}
