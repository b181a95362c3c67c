package io.neurocache.predict.nextkey;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Predicts which keys a client will request next, and learns from its requests.
 *
 * <p><b>Method.</b> Fifteen {@link Context}s, from the last three keys to the resources of the
 * page, record what followed them and propose candidates. Each candidate has about fifty inputs:
 * its statistics in every context, and how often candidates of its categories ({@link Category})
 * were right. A {@link Mixer} turns them into probabilities, which sum to one with that of "some
 * other key". The client's next request trains the mixer, then the adaptive tables, then the
 * contexts. There is no separate training phase.
 *
 * <p><b>Memory.</b> All tables are flat and have a fixed size ({@link RankerConfig}). Requests for
 * known keys allocate nothing. The same requests give the same rankings.
 *
 * <p><b>Time.</b> {@link #learn} and {@link #rank} together take about 15 microseconds, so they
 * must not run on a thread that serves requests. Rankings are kept for {@value #PENDING} sessions,
 * to learn from them; a displaced one is computed again, which costs another half.
 *
 * <p>The method follows Mahoney's PAQ ("Adaptive Weighing of Context Models for Lossless Data
 * Compression", 2005), with keys in place of bits.
 */
public final class Ranker {
    private static final int PENDING = 64;
    private static final int REQUESTS_PER_SESSION = 16;
    private static final float LOGIT_WEIGHT = .08f;
    private static final float COUNT_WEIGHT = .02f;
    private static final float CATEGORY_WEIGHT = .1f;

    private final KeyTable keyTable;
    private final Sessions sessions;
    private final RequestHistory requestHistory;
    private final Contexts contexts;
    private final Candidates candidates;
    private final ContextInputs contextInputs;
    private final CategoryInputs categoryInputs;
    private final SourceInputs sourceInputs;
    private final Mixer mixer;
    private final Step[] pending = new Step[PENDING];
    private final Ranking ranking;
    private final int maxCandidates;

    private long steps;

    public Ranker(RankerConfig config, List<CandidateSource> sources) {
        keyTable = new KeyTable(config.keys(), config.seed());
        sessions = new Sessions(config.sessions());
        requestHistory = new RequestHistory(config.sessions() * REQUESTS_PER_SESSION);
        ContextTable table = new ContextTable(config.contexts(), config.successors());
        contexts = new Contexts(table, keyTable);
        candidates = new Candidates(keyTable, contexts);
        maxCandidates = config.candidates();
        int room = maxCandidates + sources.size() * CandidateSource.MAX_OFFERS;
        Layout layout = new Layout(sources.size());
        for (int i = 0; i < PENDING; i++) {
            pending[i] = new Step(room, layout);
        }
        RankerTables rankerTables =
                new RankerTables(keyTable, contexts, candidates, requestHistory);
        contextInputs = new ContextInputs(rankerTables, layout, room);
        categoryInputs = new CategoryInputs(rankerTables, contextInputs, room);
        sourceInputs = new SourceInputs(rankerTables, List.copyOf(sources));
        mixer =
                new Mixer(
                        startWeights(layout),
                        CategoryInputs.STEP_VECTORS,
                        CategoryInputs.CANDIDATE_VECTORS);
        ranking = new Ranking(keyTable);
    }

    private static float[] startWeights(Layout layout) {
        float[] weights = new float[layout.inputs()];
        for (int context = 0; context < Context.COUNT; context++) {
            weights[Layout.logitOfContext(context)] = LOGIT_WEIGHT;
            weights[Layout.countOfContext(context)] = COUNT_WEIGHT;
        }
        int first = Layout.ofCategory(0);
        Arrays.fill(weights, first, first + Category.COUNT, CATEGORY_WEIGHT);
        for (int source = 0; source < layout.sources(); source++) {
            weights[Layout.ofSource(source)] = CATEGORY_WEIGHT;
        }
        return weights;
    }

    /** Returns whether a request of the client at this time would continue its session. */
    public boolean isContinued(long client, long seconds) {
        Session session = sessions.find(client);
        return session != null && session.isContinuedAt(seconds);
    }

    /**
     * Learns from a request.
     *
     * @param client a hash that identifies the client
     * @param seconds time of the request; should not go backward
     * @param resourceKind from the Content-Type, or {@link ResourceKind#ofKey}
     */
    public void learn(long client, long seconds, String key, ResourceKind resourceKind) {
        int slot = keyTable.admit(key, resourceKind);
        int reference = keyTable.reference(slot);
        long hash = keyTable.hash(slot);
        keyTable.setKind(slot, resourceKind);
        boolean isPage = resourceKind == ResourceKind.PAGE;
        Session session = sessions.admit(client);
        if (session.isContinuedAt(seconds)) {
            steps++;
            learnStep(session, reference);
            boolean isFirst =
                    !isPage && requestHistory.when(session, hash) != RequestHistory.THIS_VISIT;
            contexts.learn(session, reference, isPage, isFirst);
        } else {
            session.restart();
        }
        session.append(reference, hash, isPage, seconds);
        if (isPage) {
            contexts.visit(hash);
        }
        requestHistory.put(session, hash);
        keyTable.count(slot);
    }

    private void learnStep(Session session, int reference) {
        Step step = step(session);
        if (!step.isFor(session)) {
            fill(step, session);
        }
        int right = step.indexOf(reference);
        mixer.learn(step, right);
        contextInputs.learn(step, right);
        categoryInputs.learn(step, right);
        sourceInputs.learn(step, right);
    }

    private Step step(Session session) {
        return pending[session.index % PENDING];
    }

    /**
     * Ranks the keys that the client may request next.
     *
     * @return a reused view, see {@link Ranking}; empty for an unknown client
     */
    public Ranking rank(long client) {
        @Nullable Session session = sessions.find(client);
        if (session == null) {
            ranking.clear();
        } else {
            Step step = step(session);
            fill(step, session);
            ranking.set(step);
        }
        return ranking;
    }

    private void fill(Step step, Session session) {
        step.begin(session);
        contexts.find(session);
        candidates.gather(step, maxCandidates);
        sourceInputs.gather(step, session);
        contextInputs.fill(step);
        categoryInputs.fill(step, session);
        sourceInputs.fill(step, session);
        mixer.mix(step);
    }

    /** Returns the number of requests that continued a session, and so trained the mixer. */
    public long steps() {
        return steps;
    }
}
