package io.neurocache.predict.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.predict.nextkey.CandidateSource;
import io.neurocache.predict.nextkey.Ranker;
import io.neurocache.predict.nextkey.RankerConfig;
import io.neurocache.predict.nextkey.Ranking;
import io.neurocache.predict.nextkey.ResourceKind;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PageLinksTest {
    private static final RankerConfig SMALL = new RankerConfig(4_096, 4_096, 512, 64, 16, 0);
    private final PageLinks links = new PageLinks(2_400);
    private final Ranker ranker = new Ranker(SMALL, List.of(links));

    /** Each page and its image are new, so only the links can predict them. */
    @Test
    void theRankerLearnsThatImagesAreRequestedAndAnchorsAreNot() {
        for (int i = 0; i < 300; i++) {
            visit(i);
        }
        fill(300);
        ranker.learn(300, 0, "/300.html", ResourceKind.PAGE);
        Ranking ranking = ranker.rank(300);
        assertEquals("/300.png", ranking.key(0));
        assertTrue(ranking.probability(0) > .8, "" + ranking.probability(0));
    }

    @Test
    void requestedLinksAreReplacedByTheNextOnes() {
        List<Link> images =
                IntStream.rangeClosed(1, CandidateSource.MAX_OFFERS + 1)
                        .mapToObj(i -> new Link("/" + i + ".png", Role.IMAGE))
                        .toList();
        String beyond = images.getLast().target();
        links.filled("/page.html", images);
        ranker.learn(1, 0, "/page.html", ResourceKind.PAGE);
        assertFalse(keys(ranker.rank(1)).contains(beyond));
        ranker.learn(1, 0, "/1.png", ResourceKind.RESOURCE);
        assertTrue(keys(ranker.rank(1)).contains(beyond));
    }

    @Test
    void theLeastRecentlyUsedPagesAreDropped() {
        for (int i = 0; i < 9; i++) {
            fill(i);
        }
        ranker.learn(1, 0, "/0.html", ResourceKind.PAGE);
        assertFalse(keys(ranker.rank(1)).contains("/0.png"));
        ranker.learn(1, 0, "/8.html", ResourceKind.PAGE);
        assertTrue(keys(ranker.rank(1)).contains("/8.png"));
    }

    private void visit(int page) {
        fill(page);
        ranker.learn(page, 0, "/" + page + ".html", ResourceKind.PAGE);
        ranker.rank(page);
        ranker.learn(page, 0, "/" + page + ".png", ResourceKind.RESOURCE);
        ranker.rank(page);
    }

    private void fill(int page) {
        links.filled(
                "/" + page + ".html",
                List.of(
                        new Link("/about.html", Role.ANCHOR),
                        new Link("/" + page + ".png", Role.IMAGE)));
    }

    private static List<String> keys(Ranking ranking) {
        return IntStream.range(0, ranking.size()).mapToObj(ranking::key).toList();
    }
}
