package io.neurocache.edge.cache.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a page counts as complete, and when it resembles another. */
class RenderTest {
    private final Random random = new Random(1);

    private String words(int count) {
        return IntStream.range(0, count)
                .mapToObj(_ ->
                        random.ints(6, 'a', 'z')
                                .mapToObj(Character::toString)
                                .collect(Collectors.joining()))
                .collect(Collectors.joining(" ", " ", " "));
    }

    private static Render page(String html) {
        return Render.Page.of(html, /* hasMarks= */ false, 0);
    }

    @Test
    void aPageWithOtherWidgetsMatchesButAnotherPageDoesNot() {
        for (int i = 0; i < 100; i++) {
            String article = words(200);
            Render reference = page(article + words(15));
            assertThat(page(article + words(15)).matches(reference)).isTrue();
            assertThat(page(words(215)).matches(reference)).isFalse();
        }
    }

    @Test
    void markupAloneDoesNotMakePagesAlike() {
        String frame = "<!doctype html><html><head></head><body><div class=a><p>%s</p></div>";
        assertThat(
                        page(frame.formatted("Are you a robot?"))
                                .matches(page(frame.formatted("News of the day"))))
                .isFalse();
    }

    @Test
    void aChallengeInTheSitesLayoutIsToldByItsTitle() {
        String layout = words(200);
        Render inbox = page("<title>Inbox (3)</title>" + layout);
        assertThat(page("<title>Inbox (12)</title>" + layout).matches(inbox)).isTrue();
        assertThat(page("<title>One moment</title>" + layout).matches(inbox)).isFalse();
    }

    @Test
    void aPageWithMarksMayChangeCompletelyUnlessItShrinksToLessThanHalf() {
        Render reference = page(words(200));
        assertThat(Render.Page.of(words(120), /* hasMarks= */ true, 0).matches(reference)).isTrue();
        assertThat(Render.Page.of(words(80), /* hasMarks= */ true, 0).matches(reference)).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    true  | <!doctype html><html lang=en><body><p>Tex
                    true  | <HTML><BODY>Text</BODY>
                    true  | <html><script>frame.write('<html></html>')</script><body>
                    true  | ` `
                    true  | <br /><b>Fatal error</b>:  Uncaught Error in plugin.php
                    false | <html>How to fix a Fatal error: a guide</html>
                    false | <html><body>Text</body></html>
                    false | <HTML>Text</HTML ><!-- cached --><script src=a.js></script>
                    false | <li>A fragment</li>
                    false | <html-editor>Text
                    """)
    void aPageIsCutOffIfItOpensHtmlWithoutClosingIt(boolean isCutOff, String html) {
        assertThat(BodyReader.isCutOff(html)).isEqualTo(isCutOff);
    }
}
