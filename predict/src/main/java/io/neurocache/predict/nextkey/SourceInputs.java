package io.neurocache.predict.nextkey;

import java.util.List;

/**
 * Collects the candidates of external sources, and fills in three inputs per source: the logit of
 * an adaptive probability of the category, the source's own probability, and a flag for candidates
 * that the source did not name although it named others.
 */
final class SourceInputs {
    private static final int WHENS = 4;
    private static final int STATES = CandidateSource.CATEGORIES * 2 * WHENS;
    private static final float START = .03f;

    private final RankerTables rankerTables;
    private final List<CandidateSource> sources;
    private final StateTable[] tables;
    private final CandidateCollector candidateCollector;
    private final ClientPosition clientPosition;

    SourceInputs(RankerTables rankerTables, List<CandidateSource> sources) {
        this.rankerTables = rankerTables;
        this.sources = sources;
        this.tables = new StateTable[sources.size()];
        for (int source = 0; source < tables.length; source++) {
            tables[source] = new StateTable(STATES, START);
        }
        this.candidateCollector = new CandidateCollector(rankerTables, tables.length);
        this.clientPosition = new ClientPosition(rankerTables.keys());
    }

    /** Adds the sources' candidates to a step. */
    void gather(Step step, Session session) {
        clientPosition.set(session);
        for (int source = 0; source < tables.length; source++) {
            candidateCollector.begin(step, session, source);
            sources.get(source).offer(clientPosition, candidateCollector);
        }
    }

    /** Fills in the inputs of the candidates collected by {@link #gather}. */
    void fill(Step step, Session session) {
        for (int source = 0; source < tables.length; source++) {
            int first = Layout.ofSource(source);
            for (int index = 0;
                    index < step.count && candidateCollector.count(source) > 0;
                    index++) {
                step.setInput(index, first + 2, 1);
            }
            for (int offer = 0; offer < candidateCollector.count(source); offer++) {
                int index = candidateCollector.index(source, offer);
                int state = state(step, session, index, candidateCollector.category(source, offer));
                step.setState(index, Layout.tableOfSource(source), state);
                step.setInput(index, first, tables[source].logit(state));
                step.setInput(index, first + 1, candidateCollector.lnProbability(source, offer));
                step.setInput(index, first + 2, 0);
            }
        }
    }

    /** Returns the state of a category, which differs for keys that were never requested. */
    private int state(Step step, Session session, int index, int category) {
        KeyTable keyTable = rankerTables.keys();
        int slot = KeyTable.slotOf(step.references[index]);
        int known = keyTable.age(slot) == Integer.MAX_VALUE ? 0 : 1;
        return (category * 2 + known) * WHENS
                + rankerTables.history().when(session, keyTable.hash(slot));
    }

    /** Trains the tables with the right candidate, or {@link Step#OTHER}. */
    void learn(Step step, int right) {
        for (int source = 0; source < tables.length; source++) {
            tables[source].learn(step, Layout.tableOfSource(source), right);
        }
    }
}
