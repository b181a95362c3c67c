package io.neurocache.bench.jmh;

import io.neurocache.predict.nextkey.Ranker;
import io.neurocache.predict.nextkey.RankerConfig;
import io.neurocache.predict.nextkey.Ranking;
import io.neurocache.predict.nextkey.ResourceKind;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;

/**
 * What does it cost to learn from a request and predict the client's next one? Clients follow the
 * links of a site at random. For accuracy, use {@code neurod replay --predict}.
 */
public class PredictionBenchmark extends Measured {
    private static final int PAGES = 5_000;
    private static final int LINKS_PER_PAGE = 8;
    private static final int CLIENTS = 500;
    private static final int REQUESTS_PER_SECOND = 100;

    private final Ranker ranker = new Ranker(RankerConfig.DEFAULT, List.of());
    private final SplittableRandom random = new SplittableRandom(1);
    private final String[] keys =
            IntStream.range(0, PAGES).mapToObj(page -> "/" + page + ".html").toArray(String[]::new);
    private final int[] links = random.ints(PAGES * LINKS_PER_PAGE, 0, PAGES).toArray();
    private final int[] pageOfClient = new int[CLIENTS];
    private long requests;

    @Benchmark
    public Ranking learnAndRank() {
        int client = random.nextInt(CLIENTS);
        int page = links[pageOfClient[client] * LINKS_PER_PAGE + random.nextInt(LINKS_PER_PAGE)];
        pageOfClient[client] = page;
        ranker.learn(client, requests++ / REQUESTS_PER_SECOND, keys[page], ResourceKind.PAGE);
        return ranker.rank(client);
    }
}
