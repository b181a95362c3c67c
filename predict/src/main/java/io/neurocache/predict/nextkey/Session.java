package io.neurocache.predict.nextkey;

import java.util.Arrays;

/**
 * The recent requests of one client.
 *
 * <p>Histories start with the latest entry. The instance is reused for another client when its
 * table is full.
 */
final class Session {
    /** Number of last keys and of distinct last pages that are kept. */
    static final int KEYS = 8;

    static final int PAGES = 5;

    /** Maximum gap, in seconds, between two requests of one session. */
    static final long MAX_GAP_SECONDS = 1_800;

    private static final int MAX_VISITS = 4095;
    private static final int SERIALS = 64;

    final int index;
    final int[] keys = new int[KEYS];
    final long[] hashes = new long[KEYS];
    final int[] pages = new int[PAGES];
    final long[] pageHashes = new long[PAGES];

    /** A hash that identifies the client, and the number of its session, 0 to 63. */
    long client;

    int serial;

    long lastSeconds;
    int length;
    int pageCount;

    /** The sum of the hashes of the resources requested since the page, and their number. */
    long resourceSet;

    int resources;

    /** The number of the page visit within the session, starting at 0. */
    int visit;

    /** Number of requests, which shows whether a ranking is up to date. */
    int requests;

    private float resourcesPerPage;

    Session(int index) {
        this.index = index;
    }

    /**
     * Reuses the instance for another client. Session numbers continue, so that entries of earlier
     * sessions in {@link RequestHistory} do not match.
     */
    void begin(long newClient) {
        client = newClient;
        resourcesPerPage = -1;
        restart();
    }

    /** Ends the session and starts a new one of the same client. */
    void restart() {
        serial = (serial + 1) % SERIALS;
        length = 0;
        pageCount = 0;
        resourceSet = 0;
        resources = 0;
        visit = 0;
        Arrays.fill(keys, KeyTable.NONE);
        Arrays.fill(pages, KeyTable.NONE);
    }

    boolean isContinuedAt(long seconds) {
        return length > 0 && seconds - lastSeconds <= MAX_GAP_SECONDS;
    }

    /** Adds a request to the session. */
    void append(int reference, long hash, boolean isPage, long seconds) {
        lastSeconds = seconds;
        requests++;
        shift(keys, hashes, KEYS - 1, reference, hash);
        length = Math.min(length + 1, KEYS);
        if (isPage) {
            beginVisit(reference, hash);
        } else {
            resourceSet += hash;
            resources++;
        }
    }

    private void beginVisit(int reference, long hash) {
        if (pageCount > 0) {
            resourcesPerPage =
                    resourcesPerPage < 0 ? resources : .7f * resourcesPerPage + .3f * resources;
        }
        int at = 0;
        while (at < pageCount && pages[at] != reference) {
            at++;
        }
        shift(pages, pageHashes, Math.min(at, PAGES - 1), reference, hash);
        pageCount = at == pageCount ? Math.min(pageCount + 1, PAGES) : pageCount;
        resourceSet = 0;
        resources = 0;
        visit = Math.min(visit + 1, MAX_VISITS);
    }

    private static void shift(int[] keys, long[] hashes, int count, int reference, long hash) {
        System.arraycopy(keys, 0, keys, 1, count);
        System.arraycopy(hashes, 0, hashes, 1, count);
        keys[0] = reference;
        hashes[0] = hash;
    }

    /** Returns 0: unknown, 1: almost none (text browsers, bots), 2: some, 3: many. */
    int resourcesPerPageClass() {
        float mean = resourcesPerPage;
        return mean < 0 ? 0 : mean < .5f ? 1 : mean < 3 ? 2 : 3;
    }
}
