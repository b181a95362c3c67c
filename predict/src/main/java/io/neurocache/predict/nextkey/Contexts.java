package io.neurocache.predict.nextkey;

import java.util.Arrays;

/**
 * Finds the contexts of a session, and trains them with its next request.
 *
 * <p>The two contexts that are weighted by distance count in units of 1/12, see {@link #unit}.
 */
final class Contexts {
    /** Maximum number of keys in a sequence that is a context. */
    static final int ORDERS = 3;

    /** Number of last distinct keys that are associated with the next one. */
    private static final int ASSOCIATED_KEYS = 6;

    private static final int TWELFTHS = 12;
    private static final int MAX_RESOURCES_DISTINGUISHED = 20;
    private static final Context[] ALL = Context.values();

    private final ContextTable table;
    private final KeyTable keyTable;
    private final long[] hashes = new long[Context.COUNT];
    private final int[] places = new int[Context.COUNT];

    Contexts(ContextTable table, KeyTable keyTable) {
        this.table = table;
        this.keyTable = keyTable;
    }

    /** Returns the weight of a count of 1 in a context. */
    static float unit(int context) {
        return context == Context.ASSOCIATED.number || context == Context.PAGE_ASSOCIATED.number
                ? 1f / TWELFTHS
                : 1;
    }

    ContextTable table() {
        return table;
    }

    /** Looks up all contexts of a session, for {@link #place}. */
    void find(Session session) {
        derive(session);
        for (int context = 0; context < places.length; context++) {
            int at = hashes[context] == 0 ? -1 : table.find(hashes[context]);
            places[context] = at >= 0 && table.total(at) > 0 ? at : -1;
        }
    }

    /** Returns the table offset of a context of the current session, or -1 if it is unknown. */
    int place(int context) {
        return places[context];
    }

    /** Returns the table offset of the keys associated with a key, or -1. */
    int placeOfAssociated(long keyHash) {
        return table.find(salted(Context.ASSOCIATED, keyHash));
    }

    private void derive(Session session) {
        Arrays.fill(hashes, 0);
        set(Context.ORDER_0, 1);
        deriveFromKeys(session);
        if (session.pageCount > 0) {
            deriveFromPages(session);
        }
    }

    private void deriveFromKeys(Session session) {
        long path = 0;
        for (int order = 1; order <= Math.min(session.length, ORDERS); order++) {
            path = Hash.of(path, session.hashes[order - 1]);
            set(ALL[Context.ORDER_1.number + order - 1], path);
        }
        if (session.length > 1) {
            set(Context.SKIP_2, session.hashes[1]);
        }
        set(Context.OWN, Hash.of(session.client, session.hashes[0]));
        set(Context.ASSOCIATED, session.hashes[0]);
        int slot = keyTable.slot(session.keys[0]);
        if (slot >= 0) {
            long kind =
                    keyTable.kind(slot) * 32L
                            + Math.min(session.resources, MAX_RESOURCES_DISTINGUISHED);
            set(Context.DIRECTORY, Hash.of(keyTable.directory(slot), kind));
        }
    }

    private void deriveFromPages(Session session) {
        long page = session.pageHashes[0];
        set(Context.PAGE_SET, Hash.of(page, session.resourceSet));
        set(Context.RESOURCES, page);
        set(Context.PAGE, page);
        set(Context.PAGE_ASSOCIATED, page);
        int slot = keyTable.slot(session.pages[0]);
        if (slot >= 0) {
            set(Context.PAGE_DIRECTORY, keyTable.directory(slot));
        }
        if (session.pageCount > 1) {
            hashes[Context.PAGE_BEFORE.number] = salted(Context.PAGE, session.pageHashes[1]);
        }
        if (session.pageCount > 2) {
            hashes[Context.PAGE_BEFORE_2.number] = salted(Context.PAGE, session.pageHashes[2]);
        }
    }

    private void set(Context context, long value) {
        hashes[context.number] = salted(context, value);
    }

    private static long salted(Context context, long value) {
        return Hash.of(value, context.number + 1);
    }

    /**
     * Trains all contexts of a session, as it was before a request, with the requested key.
     *
     * @param isFirstInVisit whether the key is a resource first requested since the page
     */
    void learn(Session session, int reference, boolean isPage, boolean isFirstInVisit) {
        derive(session);
        for (int context = 0; context < hashes.length; context++) {
            if (hashes[context] != 0 && isTrainedSeparately(ALL[context], isPage)) {
                table.add(table.admit(hashes[context]), reference, 1);
            }
        }
        associate(session, reference);
        if (isPage) {
            associatePages(session, reference);
        } else if (isFirstInVisit && hashes[Context.RESOURCES.number] != 0) {
            int at = table.admit(hashes[Context.RESOURCES.number]);
            table.addToVisit(at, reference, session.resources);
        }
    }

    private static boolean isTrainedSeparately(Context context, boolean isPage) {
        return switch (context) {
            case PAGE, PAGE_DIRECTORY -> isPage;
            case RESOURCES, ASSOCIATED, PAGE_ASSOCIATED, PAGE_BEFORE, PAGE_BEFORE_2 -> false;
            case ORDER_1, ORDER_2, ORDER_3, PAGE_SET, SKIP_2, OWN, DIRECTORY, ORDER_0 -> true;
        };
    }

    private void associate(Session session, int reference) {
        int distance = 1;
        for (int i = 0; i < session.length && distance <= ASSOCIATED_KEYS; i++) {
            if (!isRepeated(session, i)) {
                int at = table.admit(salted(Context.ASSOCIATED, session.hashes[i]));
                table.add(at, reference, TWELFTHS / distance);
                distance++;
            }
        }
    }

    private static boolean isRepeated(Session session, int at) {
        for (int i = 0; i < at; i++) {
            if (session.hashes[i] == session.hashes[at]) {
                return true;
            }
        }
        return false;
    }

    private void associatePages(Session session, int reference) {
        for (int i = 0; i < session.pageCount; i++) {
            int at = table.admit(salted(Context.PAGE_ASSOCIATED, session.pageHashes[i]));
            table.add(at, reference, TWELFTHS / (i + 1));
        }
    }

    /** Counts a visit to a page. */
    void visit(long pageHash) {
        table.visit(table.admit(salted(Context.RESOURCES, pageHash)));
    }
}
