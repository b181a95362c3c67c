package io.neurocache.cluster.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class CachedShareTest {
    private static final String BLOG = site(90, 3, 2, 900, 100);
    private static final String SHOP = site(1, 1, 0, 0, 1);
    private static final String BUCKET = site(0, 0, 0, 9, 1);

    private static String site(int pages, int views, int cachedViews, int cached, int misses) {
        return "{\"pages\":{\"requests\":%d,\"views\":%d,\"cached\":%d},\"cached\":%d,\"misses\":%d}"
                .formatted(pages, views, cachedViews, cached, misses);
    }

    private static AdminReply.Traffic traffic(String... sites) throws IOException {
        return AdminJson.read(
                "{\"sites\":[" + String.join(",", sites) + "]}", AdminReply.Traffic.class);
    }

    @Test
    void countsThePageViewsOfAllSitesWhateverTheirFilesDo() throws IOException {
        assertThat(traffic(BLOG).share()).isEqualTo(new CachedShare(2, 3, "page view", 66L));
        assertThat(traffic(BLOG, SHOP, BUCKET).share())
                .isEqualTo(new CachedShare(2, 4, "page view", 50L));
        assertThat(traffic(BUCKET).share()).isEqualTo(new CachedShare(9, 10, "request", 90L));
    }

    @Test
    void aSiteThatOnlyCrawlersHaveVisitedHasNoShareYet() throws IOException {
        assertThat(traffic(site(5, 0, 0, 0, 5)).share().percent()).isNull();
        assertThat(traffic().share().percent()).isNull();
    }

    @Test
    void isPartOfTheResponse() throws IOException {
        String json = AdminJson.write(traffic(BLOG));
        assertThat(json)
                .contains(
                        "\"share\":{\"cached\":2,\"total\":3,\"noun\":\"page"
                                + " view\",\"percent\":66}");
        assertThat(AdminJson.read(json, AdminReply.Traffic.class)).isEqualTo(traffic(BLOG));
    }
}
