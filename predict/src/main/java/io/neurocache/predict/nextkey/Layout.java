package io.neurocache.predict.nextkey;

/**
 * The layout of a candidate's row of inputs and states: two inputs per context, one per category,
 * the direct ones, and three per external source.
 *
 * <p>Tables are numbered in this order: contexts, categories, sources.
 *
 * @param sources number of {@link CandidateSource}s
 */
record Layout(int sources) {
    /** Rows start at multiples of eight floats, so that whole vectors can be loaded. */
    private static final int LANES = 8;

    private static final int CONTEXT_INPUTS = 2 * Context.COUNT;
    private static final int FIRST_DIRECT = CONTEXT_INPUTS + Category.COUNT;

    /** The logarithm of the share among the keys associated with the last four keys. */
    static final int ASSOCIATED = FIRST_DIRECT;

    static final int POPULARITY = FIRST_DIRECT + 1;

    /** 1 for a key not requested in this session. */
    static final int NEW_TO_SESSION = FIRST_DIRECT + 2;

    /** 1 for a key that the client has ever requested. */
    static final int KNOWN_TO_CLIENT = FIRST_DIRECT + 3;

    /** The logarithm of the number of requests since the key was last requested. */
    static final int AGE = FIRST_DIRECT + 4;

    /** The share of the page's visits that request the key, or 0 if this visit already has. */
    static final int EXPECTED = FIRST_DIRECT + 5;

    private static final int FIRST_SOURCE = EXPECTED + 1;
    private static final int SOURCE_INPUTS = 3;

    /** Returns the length of a row of inputs. */
    int inputs() {
        return (FIRST_SOURCE + SOURCE_INPUTS * sources + LANES - 1) / LANES * LANES;
    }

    /** Returns the length of a row of states. */
    int tables() {
        return Context.COUNT + Category.COUNT + sources;
    }

    static int logitOfContext(int context) {
        return 2 * context;
    }

    static int countOfContext(int context) {
        return 2 * context + 1;
    }

    static int ofCategory(int category) {
        return CONTEXT_INPUTS + category;
    }

    /**
     * Returns the first input of a source: the logit of its table. It is followed by the source's
     * own logarithmic probability, and a flag for candidates that the source did not name.
     */
    static int ofSource(int source) {
        return FIRST_SOURCE + SOURCE_INPUTS * source;
    }

    static int tableOfCategory(int category) {
        return Context.COUNT + category;
    }

    static int tableOfSource(int source) {
        return Context.COUNT + Category.COUNT + source;
    }
}
