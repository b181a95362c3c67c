package io.neurocache.predict.nextkey;

import java.util.Arrays;
import java.util.Set;

/**
 * Classifies candidates by what is known about the key, the client and the page. Fills in the
 * inputs of {@link Category} and {@link Direct}, and selects the weight vectors.
 */
final class CategoryInputs {
    /** Numbers of weight vectors from which a step selects three, and each candidate one. */
    static final int[] STEP_VECTORS = {
        1, Classes.ORDERS, ResourceKind.COUNT * Classes.PER_PAGE * PageResources.EXPECTED_CLASSES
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
    private final Classes classes;
    private final boolean[] isUsed = new boolean[Category.COUNT];
    private final StateTable[] tables = new StateTable[Category.COUNT];
    private final byte[] lastRequested;
    private final float[] associated;

    CategoryInputs(RankerTables rankerTables, ContextInputs ranks, int room, Set<Category> used) {
        this.rankerTables = rankerTables;
        this.ranks = ranks;
        this.resources = new PageResources(rankerTables, room);
        this.classes = new Classes(rankerTables.keys());
        this.lastRequested = new byte[room];
        this.associated = new float[room];
        for (Category category : Category.values()) {
            tables[category.number] = new StateTable(category.states, START);
            isUsed[category.number] = used.contains(category);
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
        classes.ofStep(session, resources);
        for (int index = 0; index < step.count; index++) {
            int slot = KeyTable.slotOf(step.references[index]);
            classes.ofCandidate(slot, lastRequested[index]);
            classes.ofCandidateOnPage(resources, ranks, index);
            classifyKey(step, index);
            classifyPage(step, index);
            fillDirect(step, index, slot);
            step.candidateVectors[index] = (byte) candidateVector(index);
        }
        pickStepVectors(step);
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

    private void classifyKey(Step step, int index) {
        Classes of = classes;
        set(
                step,
                index,
                Category.LAST_REQUEST,
                (of.kinds * 4 + of.lastRequested) * Classes.PER_PAGE + of.perPage);
        set(step, index, Category.POPULARITY, of.popularity * Classes.AGES + of.age);
        set(step, index, Category.DIRECTORY, of.peers * Classes.KINDS + of.kinds);
        set(
                step,
                index,
                Category.KEY_RANKS,
                (of.order1 * 8 + ranks.rank(Context.ORDER_3, index)) * 8 + of.pageSet);
        set(
                step,
                index,
                Category.PAGE_RANKS,
                (of.page * 8 + ranks.rank(Context.PAGE_BEFORE, index)) * 8
                        + ranks.rank(Context.PAGE_ASSOCIATED, index));
    }

    private void classifyPage(Step step, int index) {
        Classes of = classes;
        int shares = PageResources.SHARE_CLASSES;
        set(
                step,
                index,
                Category.RESOURCE_SHARE,
                ((of.share * 4 + of.lastRequested) * ResourceKind.COUNT + of.kind) * 8 + of.soFar);
        set(
                step,
                index,
                Category.PAGE_RANK,
                (of.page * 8 + of.soFar) * PageResources.EXPECTED_CLASSES + of.expected);
        set(step, index, Category.NEXT_RESOURCE_SHARE, of.order * shares + of.share);
        set(step, index, Category.NEXT_RESOURCE_RANKS, (of.order * 8 + of.order1) * 8 + of.pageSet);
    }

    private void set(Step step, int index, Category category, int state) {
        int table = category.number;
        if (isUsed[table]) {
            step.setState(index, Layout.tableOfCategory(table), state);
            step.setInput(index, Layout.ofCategory(table), tables[table].logit(state));
        }
    }

    private void fillDirect(Step step, int index, int slot) {
        KeyTable keyTable = rankerTables.keys();
        int when = lastRequested[index];
        direct(step, index, Direct.ASSOCIATED, FastLog.ln(associated[index] + MIN_SHARE));
        direct(
                step,
                index,
                Direct.POPULARITY,
                FastLog.ln(keyTable.popularity(slot) + MIN_POPULARITY));
        direct(step, index, Direct.NEW_TO_SESSION, when <= RequestHistory.BEFORE ? 1 : 0);
        direct(step, index, Direct.KNOWN_TO_CLIENT, when != RequestHistory.NEVER ? 1 : 0);
        direct(step, index, Direct.AGE, AGE_SCALE * FastLog.ln(keyTable.age(slot) + 1f));
        direct(
                step,
                index,
                Direct.EXPECTED,
                resources.isExpected(index) ? resources.share(index) : 0);
    }

    private static void direct(Step step, int index, int direct, float value) {
        step.setInput(index, Layout.ofDirect(direct), value);
    }

    /**
     * Selects by the client's last request for the candidate, and for pages by whether clients go
     * there from this page, for resources by whether the page still needs them. Pages and resources
     * have separate vectors, because different inputs are useful for them.
     */
    private int candidateVector(int index) {
        if (classes.kind == ResourceKind.PAGE.number) {
            return classes.lastRequested * 2 + (classes.page == ContextInputs.ABSENT_RANK ? 0 : 1);
        }
        int member = resources.isExpected(index) ? 1 : resources.share(index) > 0 ? 2 : 0;
        return 8 + member * 4 + classes.lastRequested;
    }

    private void pickStepVectors(Step step) {
        int longest = 0;
        while (longest < Classes.ORDERS - 1
                && rankerTables.contexts().place(Context.ORDER_1.number + longest) >= 0) {
            longest++;
        }
        step.stepVectors[0] = 0;
        step.stepVectors[1] = longest;
        step.stepVectors[2] =
                (classes.lastKind * Classes.PER_PAGE + classes.perPage)
                                * PageResources.EXPECTED_CLASSES
                        + classes.expected;
    }

    /** Trains the tables with the right candidate, or {@link Step#OTHER}. */
    void learn(Step step, int right) {
        for (int index = 0; index < step.count; index++) {
            for (int table = 0; table < Category.COUNT; table++) {
                int state = step.state(index, Layout.tableOfCategory(table));
                if (state == Step.NO_STATE) {
                    continue;
                }
                if (index == right) {
                    tables[table].hit(state);
                } else {
                    tables[table].miss(state);
                }
            }
        }
    }
}
