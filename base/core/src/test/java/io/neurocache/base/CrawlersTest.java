package io.neurocache.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CrawlersTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "Mozilla/5.0 (compatible; Googlebot/2.1)",
                "GPTBot",
                "Baiduspider",
                "Mozilla/5.0 (compatible; Example/1.0; +https://example.com/about)"
            })
    void crawlersAreRecognized(String userAgent) {
        assertTrue(Crawlers.matches(userAgent));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "bo",
                "curl/8.5.0",
                "Mozilla/5.0 (X11; Linux x86_64; rv:130.0) Gecko/20100101 Firefox/130.0",
                "Mozilla/5.0 (Linux; Android 10; CUBOT X30) Chrome/120.0 Mobile Safari/537.36"
            })
    void otherClientsAreNotCrawlers(String userAgent) {
        assertFalse(Crawlers.matches(userAgent));
    }

    /**
     * Prediction sees only the first 256 characters, and must reach the same result as the edge.
     */
    @ParameterizedTest
    @ValueSource(ints = {253, 254, 256})
    void onlyTheFirst256CharactersCount(int padding) {
        assertEquals(padding == 253, Crawlers.matches(" ".repeat(padding) + "bot"));
    }
}
