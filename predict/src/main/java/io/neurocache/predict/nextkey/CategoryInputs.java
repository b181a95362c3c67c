package io.neurocache.predict.nextkey;

import java.util.Arrays;

/**
 * Classifies candidates by what is known about the key, the client and the page. Fills in the
 * inputs of {@link Category} and the direct ones, and selects the weight vectors.
 */
final class CategoryInputs {
    /**
     * Numbers of classes: longest known sequences of keys, resources per page, ages, popularities.
     */
    private static final int ORDERS = Contexts.ORDERS + 1;

    private static final int PER_PAGE = 4;
    private static final int AGES = 20;
    private static final int POPULARITIES = 12;

    /** Numbers of weight vectors from which a step selects three, and each candidate one. */
    static final int[] STEP_VECTORS = {
        1, ORDERS, ResourceKind.COUNT * PER_PAGE * PageResources.EXPECTED_CLASSES
    };

    static final int CANDIDATE_VECTORS = 20;

    private static final float START = .03f;
    private static final float MIN_SHARE = .002f;
    private static final float MIN_POPULARITY = 1e-5f;
    private static final float AGE_SCALE = .3f;

    /** Weights of the keys associated with the last four keys: .7 to the power of the distance. */
    private static final float[] NEARNESS = {1, .7f, .49f, .343f};

    private final RankerTables rankerTables;
    private final ContextInputs ranks;
    private final PageResources resources;
    private final StateTable[] tables = new StateTable[Category.COUNT];
    private final byte[] lastRequested;
    private final float[] associated;

    CategoryInputs(RankerTables rankerTables, ContextInputs ranks, int room) {
        this.rankerTables = rankerTables;
        this.ranks = ranks;
        this.resources = new PageResources(rankerTables, room);

        this.lastRequested = new byte[room];
        this.associated = new float[room];
        for (Category category : Category.values()) {
            tables[category.number] = new StateTable(category.states, START);
        }
    }

    /** Fills in the rows. Must be called after {@link ContextInputs#fill}. */
    void fill(Step step, Session session) {
        for (int index = 0; index < step.count; index++) {
            int slot = KeyTable.slotOf(step.references[index]);
            lastRequested[index] =
                    (byte) rankerTables.history().when(session, rankerTables.keys().hash(slot));
        }
        resources.find(step, lastRequested);
        associate(step, session);
        KeyTable keys = rankerTables.keys();
        int last = keys.slot(session.keys[0]);
        int lastPage = keys.slot(session.pages[0]);
        int lastKind = last < 0 ? ResourceKind.OTHER.number : keys.kind(last);
        int perPage = session.resourcesPerPageClass();
        for (int index = 0; index < step.count; index++) {
            int slot = KeyTable.slotOf(step.references[index]);
            int kinds = keys.kind(slot) * ResourceKind.COUNT + lastKind;
            int peers =
                    (isInDirectoryOf(last, slot) ? 2 : 0)
                            + (isInDirectoryOf(lastPage, slot) ? 1 : 0);
            set(
                    step,
                    index,
                    Category.LAST_REQUEST,
                    (kinds * 4 + lastRequested[index]) * PER_PAGE + perPage);
            set(
                    step,
                    index,
                    Category.DIRECTORY,
                    peers * ResourceKind.COUNT * ResourceKind.COUNT + kinds);
            classifyKey(step, index, slot);
            classifyOnPage(step, index, keys.kind(slot), Math.min(session.resources, 7));
            fillDirect(step, index, slot);
            step.candidateVectors[index] = (byte) candidateVector(index, keys.kind(slot));
        }
        step.stepVectors[1] = longestKnownSequence();
        step.stepVectors[2] =
                (lastKind * PER_PAGE + perPage) * PageResources.EXPECTED_CLASSES
                        + resources.expectedClass();
    }

    private boolean isInDirectoryOf(int other, int slot) {
        return other >= 0
                && rankerTables.keys().directory(other) == rankerTables.keys().directory(slot);
    }

    private void associate(Step step, Session session) {
        Arrays.fill(associated, 0, step.count, 0);
        ContextTable table = rankerTables.contexts().table();
        for (int i = 0; i < Math.min(session.length, NEARNESS.length); i++) {
            int at = rankerTables.contexts().placeOfAssociated(session.hashes[i]);
            if (at >= 0) {
                float weight = NEARNESS[i] / Math.max(table.total(at), 1);
                for (int rank = 0; rank < table.size(at); rank++) {
                    long successor = table.successor(at, rank);
                    int reference = SuccessorPool.reference(successor);
                    int index = rankerTables.candidates().indexOf(step, reference);
                    if (index >= 0) {
                        associated[index] += weight * SuccessorPool.count(successor);
                    }
                }
            }
        }
    }

    private void classifyKey(Step step, int index, int slot) {
        KeyTable keys = rankerTables.keys();
        int age = Math.min(Integer.SIZE - Integer.numberOfLeadingZeros(keys.age(slot)), AGES - 1);
        int rarity = Math.clamp(-Math.getExponent(keys.popularity(slot)) - 2, 0, POPULARITIES - 1);
        set(step, index, Category.POPULARITY, rarity * AGES + age);
        int keyRanks = ranks.rank(Context.ORDER_1, index) * 8 + ranks.rank(Context.ORDER_3, index);
        set(step, index, Category.KEY_RANKS, keyRanks * 8 + ranks.rank(Context.PAGE_SET, index));
    }

    private void classifyOnPage(Step step, int index, int kind, int resourcesSoFar) {
        int page = ranks.rank(Context.PAGE, index);
        int pages = page * 8 + ranks.rank(Context.PAGE_BEFORE, index);
        set(
                step,
                index,
                Category.PAGE_RANKS,
                pages * 8 + ranks.rank(Context.PAGE_ASSOCIATED, index));
        int progress = (page * 8 + resourcesSoFar) * PageResources.EXPECTED_CLASSES;
        set(step, index, Category.PAGE_RANK, progress + resources.expectedClass());
        int share = resources.classOfShare(index);
        int resource = (share * 4 + lastRequested[index]) * ResourceKind.COUNT + kind;
        set(step, index, Category.RESOURCE_SHARE, resource * 8 + resourcesSoFar);
        int order = resources.order(index);
        set(step, index, Category.NEXT_RESOURCE_SHARE, order * PageResources.SHARE_CLASSES + share);
        int next = order * 8 + ranks.rank(Context.ORDER_1, index);
        set(
                step,
                index,
                Category.NEXT_RESOURCE_RANKS,
                next * 8 + ranks.rank(Context.PAGE_SET, index));
    }

    private void set(Step step, int index, Category category, int state) {
        int table = category.number;
        step.setState(index, Layout.tableOfCategory(table), state);
        step.setInput(index, Layout.ofCategory(table), tables[table].logit(state));
    }

    private void fillDirect(Step step, int index, int slot) {
        KeyTable keyTable = rankerTables.keys();
        int when = lastRequested[index];
        step.setInput(index, Layout.ASSOCIATED, FastLog.ln(associated[index] + MIN_SHARE));
        step.setInput(
                index, Layout.POPULARITY, FastLog.ln(keyTable.popularity(slot) + MIN_POPULARITY));
        step.setInput(index, Layout.NEW_TO_SESSION, when <= RequestHistory.BEFORE ? 1 : 0);
        step.setInput(index, Layout.KNOWN_TO_CLIENT, when != RequestHistory.NEVER ? 1 : 0);
        step.setInput(index, Layout.AGE, AGE_SCALE * FastLog.ln(keyTable.age(slot) + 1f));
        step.setInput(
                index, Layout.EXPECTED, resources.isExpected(index) ? resources.share(index) : 0);
    }

    /**
     * Selects by the client's last request for the candidate, and for pages by whether clients go
     * there from this page, for resources by whether the page still needs them. Pages and resources
     * have separate vectors, because different inputs are useful for them.
     */
    private int candidateVector(int index, int kind) {
        if (kind == ResourceKind.PAGE.number) {
            boolean isAbsent = ranks.rank(Context.PAGE, index) == ContextInputs.ABSENT_RANK;
            return lastRequested[index] * 2 + (isAbsent ? 0 : 1);
        }
        int member = resources.isExpected(index) ? 1 : resources.share(index) > 0 ? 2 : 0;
        return 8 + member * 4 + lastRequested[index];
    }

    private int longestKnownSequence() {
        int longest = 0;
        while (longest < ORDERS - 1
                && rankerTables.contexts().place(Context.ORDER_1.number + longest) >= 0) {
            longest++;
        }
        return longest;
    }

    /** Trains the tables with the right candidate, or {@link Step#OTHER}. */
    void learn(Step step, int right) {
        for (int table = 0; table < Category.COUNT; table++) {
            tables[table].learn(step, Layout.tableOfCategory(table), right);
        }
    }
}
