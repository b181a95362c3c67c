package io.neurocache.edge.cache.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.rules.Label;
import io.neurocache.edge.http.rules.Label.Difference;
import io.neurocache.edge.model.config.PrecedingText;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** Checks the readers of pages with random markup. */
class PageTextProperties {
    @Provide
    Arbitrary<String> markup() {
        return Arbitraries.of(
                        "<a href=\"",
                        "\">",
                        "<p>",
                        "</p>",
                        " id=",
                        "token: '",
                        "'",
                        "\n",
                        "/",
                        "-",
                        "_",
                        "=",
                        "&#43;",
                        "%2F",
                        "\\/",
                        "7",
                        "12ms",
                        "10:30",
                        "é",
                        "word",
                        "<!--",
                        "-->",
                        "<script>",
                        "</script>",
                        "<")
                .list()
                .ofMaxSize(12)
                .map(parts -> String.join("", parts));
    }

    @Provide
    Arbitrary<String> session() {
        return Arbitraries.strings().withChars("ghijkGHIJK").ofMinLength(1).ofMaxLength(20);
    }

    private static PageText text(String html, List<PrecedingText> accepted) {
        return new PageText(html, Fields.EMPTY, accepted, 0);
    }

    @Property
    void aValueOfAnyShapeMakesTwoRendersDiffer(
            @ForAll("markup") String before,
            @ForAll("session") String value,
            @ForAll("markup") String after) {
        assertThat(text(before + value + "x" + after, List.of()).hashes())
                .doesNotContainAnyElementsOf(
                        text(before + value + "y" + after, List.of()).hashes());
    }

    @Property
    void theAdviceMakesTwoRendersMatchAndHidesTheValue(
            @ForAll("markup") String before,
            @ForAll("session") String value,
            @ForAll("markup") String after) {
        String one = before + value + "X" + after;
        String other = before + value + "Y" + after;
        Difference found = Differences.between(text(one, List.of()), text(other, List.of()));
        assertThat(found.textsBefore()).noneMatch(words -> words.contains(value + "X"));
        assertThat(Label.NONE.with(found).difference()).isEqualTo(found);
        if (found.canBeIgnored()) {
            List<PrecedingText> entries =
                    found.textsBefore().stream().map(PrecedingText::parse).toList();
            assertThat(text(one, entries).hashes())
                    .containsAnyElementsOf(text(other, entries).hashes());
        }
    }

    @Property
    void aPageWithoutItsLastEndTagIsCutOff(
            @ForAll("markup") String before, @ForAll("markup") String after) {
        assertThat(PageEnd.isMissing("<html><html></html>" + before + after)).isTrue();
    }
}
