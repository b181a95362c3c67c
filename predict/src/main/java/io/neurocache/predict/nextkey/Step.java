package io.neurocache.predict.nextkey;

/**
 * The candidates for one client's next key, each with a row of inputs and a row of states, see
 * {@link Layout}.
 *
 * <p>A step is kept until the client's next request, so that the mixer learns from the inputs it
 * had for its prediction.
 */
final class Step {
    /** The index that represents all other keys. */
    static final int OTHER = -1;

    /** The state of a candidate that a table does not cover. */
    static final char NO_STATE = Character.MAX_VALUE;

    final Layout layout;
    final int room;
    final int[] references;
    final float[] inputs;
    final char[] states;
    final float[] probabilities;

    /** The selected weight vectors: those of the step, and one per candidate. */
    final int[] stepVectors = new int[Mixer.STEP_SETS];

    final byte[] candidateVectors;

    /** By context: the state of the candidates missing from it. */
    final char[] absentStates = new char[Context.COUNT];

    int count;
    float otherProbability;

    private long client;
    private int requests;

    Step(int room, Layout layout) {
        this.room = room;
        this.layout = layout;
        this.references = new int[room];
        this.inputs = new float[room * layout.inputs()];
        this.states = new char[room * layout.tables()];
        this.probabilities = new float[room];
        this.candidateVectors = new byte[room];
    }

    void begin(Session session) {
        client = session.client;
        requests = session.requests;
        count = 0;
    }

    /** Returns whether the step was computed after the latest request of this session. */
    boolean isFor(Session session) {
        return requests != 0 && client == session.client && requests == session.requests;
    }

    /** Returns the index of the candidate with a reference, or {@link #OTHER}. */
    int indexOf(int reference) {
        for (int index = 0; index < count; index++) {
            if (references[index] == reference) {
                return index;
            }
        }
        return OTHER;
    }

    void setInput(int index, int input, float value) {
        inputs[index * layout.inputs() + input] = value;
    }

    void setState(int index, int table, int state) {
        states[index * layout.tables() + table] = (char) state;
    }

    int state(int index, int table) {
        return states[index * layout.tables() + table];
    }
}
