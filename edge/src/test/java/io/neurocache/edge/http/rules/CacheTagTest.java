package io.neurocache.edge.http.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.http.Fields;
import java.util.List;
import org.junit.jupiter.api.Test;

class CacheTagTest {

    @Test
    void tagsAreSeparatedByCommas() {
        CacheTag.Tags tags = CacheTag.of(Fields.of("Cache-Tag", "a, b c ,,a", "cache-tag", "d"));
        assertEquals(new CacheTag.Tags(List.of("a", "b c", "d"), 0), tags);
    }

    @Test
    void aCommaAlsoSeparatesSurrogateKeys() {
        CacheTag.Tags tags =
                CacheTag.of(Fields.of("Surrogate-Key", " a  b,c\td ", "Cache-Tag", "e"));
        assertEquals(List.of("e", "a", "b", "c", "d"), tags.tags());
    }

    @Test
    void readsApplicationTagHeaders() {
        Fields fields =
                Fields.of(
                        "X-Magento-Tags",
                        "cat_p_1,cat_p",
                        "Cache-Tags",
                        "node:1 node_list",
                        "xkey",
                        "a");
        assertEquals(
                List.of("node:1", "node_list", "cat_p_1", "cat_p", "a"),
                CacheTag.of(fields).tags());
    }

    @Test
    void dropsAndCountsInvalidTags() {
        String longest = "x".repeat(CacheTag.MAX_TAG_CHARS);
        CacheTag.Tags tags =
                CacheTag.of(Fields.of("Cache-Tag", longest + "," + longest + "y,\u00fc,ok"));
        assertEquals(new CacheTag.Tags(List.of(longest, "ok"), 2), tags);
    }

    @Test
    void limitsTheNumberOfTags() {
        StringBuilder many = new StringBuilder();
        for (int i = 0; i < CacheTag.MAX_TAGS + 5; i++) {
            many.append('t').append(i).append(' ');
        }
        CacheTag.Tags tags = CacheTag.of(Fields.of("Surrogate-Key", many.toString()));
        assertEquals(CacheTag.MAX_TAGS, tags.tags().size());
        assertEquals(5, tags.dropped());
    }

    @Test
    void returnsNoTagsWithoutFields() {
        assertEquals(new CacheTag.Tags(List.of(), 0), CacheTag.of(Fields.EMPTY));
    }
}
