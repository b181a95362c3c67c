package io.neurocache.predict.evaluation;

import io.neurocache.predict.nextkey.Ranker;
import io.neurocache.predict.nextkey.RankerConfig;
import io.neurocache.predict.nextkey.Ranking;
import io.neurocache.predict.nextkey.ResourceKind;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Adapts a {@link Ranker} for evaluation.
 *
 * @param source gets each request after the ranker, which may have to repeat the ranking that it
 *     learns from, with the candidates that its sources had before
 */
record RankerPredictor(Ranker ranker, Source source) implements Predictor {
    /** Feeds one of the ranker's sources of candidates. */
    interface Source {
        void learn(long client, long seconds, String key);
    }

    /** Creates a predictor without other sources. */
    RankerPredictor(RankerConfig config) {
        this(new Ranker(config, List.of()), (_, _, _) -> {});
    }

    @Override
    public boolean isContinued(long client, long seconds) {
        return ranker.isContinued(client, seconds);
    }

    @Override
    public List<String> rank(long client, long seconds, int limit) {
        Ranking ranking = ranker.rank(client);
        return IntStream.range(0, Math.min(ranking.size(), limit)).mapToObj(ranking::key).toList();
    }

    @Override
    public void learn(long client, long seconds, String key) {
        ranker.learn(client, seconds, key, ResourceKind.ofKey(key));
        source.learn(client, seconds, key);
    }
}
