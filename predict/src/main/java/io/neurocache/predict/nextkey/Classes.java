package io.neurocache.predict.nextkey;

/**
 * The classes of a step and of one of its candidates, which {@link Category} combines.
 *
 * <p>Updated for each step and candidate.
 */
final class Classes {
    /** Number of classes for the longest known sequence of keys. */
    static final int ORDERS = Contexts.ORDERS + 1;

    /** Numbers of classes: resources per page, ages, popularities, kinds of candidate and k1. */
    static final int PER_PAGE = 4;

    static final int AGES = 20;
    static final int POPULARITIES = 12;
    static final int KINDS = ResourceKind.COUNT * ResourceKind.COUNT;

    private final KeyTable keyTable;
    private int lastDirectory;
    private int pageDirectory;

    /** Of the step: the kind of k1, resources per page, so far, and expected. */
    int lastKind;

    int perPage;
    int soFar;
    int expected;

    /** Of the candidate's key. */
    int kind;

    int kinds;
    int lastRequested;
    int age;
    int popularity;
    int peers;

    /** Of the candidate on the page: share and order among its resources, ranks in contexts. */
    int share;

    int order;
    int order1;
    int pageSet;
    int page;

    Classes(KeyTable keyTable) {
        this.keyTable = keyTable;
    }

    void ofStep(Session session, PageResources resources) {
        int last = keyTable.slot(session.keys[0]);
        int lastPage = keyTable.slot(session.pages[0]);
        lastKind = last < 0 ? ResourceKind.OTHER.number : keyTable.kind(last);
        // No directory has hash 0, except by accident.
        lastDirectory = last < 0 ? 0 : keyTable.directory(last);
        pageDirectory = lastPage < 0 ? 0 : keyTable.directory(lastPage);
        perPage = session.resourcesPerPageClass();
        soFar = Math.min(session.resources, 7);
        expected = resources.expectedClass();
    }

    void ofCandidate(int slot, int when) {
        kind = keyTable.kind(slot);
        kinds = kind * ResourceKind.COUNT + lastKind;
        lastRequested = when;
        age = Math.min(log2(keyTable.age(slot)), AGES - 1);
        popularity =
                Math.clamp(-Math.getExponent(keyTable.popularity(slot)) - 2, 0, POPULARITIES - 1);
        int directory = keyTable.directory(slot);
        peers = (directory == lastDirectory ? 2 : 0) + (directory == pageDirectory ? 1 : 0);
    }

    void ofCandidateOnPage(PageResources resources, ContextInputs ranks, int index) {
        share = resources.classOfShare(index);
        order = resources.order(index);
        order1 = ranks.rank(Context.ORDER_1, index);
        pageSet = ranks.rank(Context.PAGE_SET, index);
        page = ranks.rank(Context.PAGE, index);
    }

    /** Returns 0 for 0, 1 for 1, 2 for 2 and 3, 3 for 4 to 7, and so on. */
    private static int log2(int number) {
        return Integer.SIZE - Integer.numberOfLeadingZeros(number);
    }
}
