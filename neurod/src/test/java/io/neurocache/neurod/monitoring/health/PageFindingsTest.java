package io.neurocache.neurod.monitoring.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.rules.Label;
import io.neurocache.edge.http.rules.Storability.Reason;
import io.neurocache.edge.model.insight.PageProblems;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the commands that the problems with pages suggest. */
class PageFindingsTest {
    private final PageProblems problems = new PageProblems(() -> 0);

    private String hint() {
        return TrafficCheck.describe(problems.current().getFirst()).hint();
    }

    private String hintIfEveryPageHas(String action) {
        for (int page = 0; page < 5; page++) {
            problems.pageRead(
                    "example.com", "/" + page, List.of(action), PageProblems.Session.COOKIE);
        }
        return hint();
    }

    @Test
    void onlyAnActionThatIsSafeToIgnoreIsPutIntoACommand() {
        assertThat(hintIfEveryPageHas("/news")).endsWith("'example.com' ignore-forms+=/news");
        assertThat(hintIfEveryPageHas("/$(reboot)")).doesNotContain("neuroctl", "reboot");
        assertThat(hintIfEveryPageHas(PageProblems.ESSENTIAL)).doesNotContain("neuroctl");
        assertThat(hintIfEveryPageHas("/basket")).startsWith("No setting can");
    }

    @Test
    void theCommandForARandomValueFollowsAWarningAndHasOnlyWords() {
        problems.rejected("example.com", "https://example.com/", Label.ofRandomValue("'$(id)"));
        assertThat(hint()).contains("may be a session").endsWith("'ignore-random+=id'");
    }

    @ParameterizedTest
    @CsvSource({
        "INCOMPLETE, page-incomplete, </html>",
        "REDIRECT_LOOP, redirect-loop, same cache key"
    })
    void anUnfitPageIsNamedWithItsRule(Reason reason, String kind, String rule) {
        problems.rejected("example.com", "https://example.com/a", Label.of(reason));
        Finding finding = TrafficCheck.describe(problems.current().getFirst());
        assertThat(finding.kind().text()).isEqualTo(kind);
        assertThat(finding.message()).contains("https://example.com/a", rule);
    }

    @ParameterizedTest
    @CsvSource({
        "'', true, true",
        "/, true, true",
        "/other, true, false",
        "/form, true, false",
        "/, false, false"
    })
    void aBrowsersWriteCountsIfItNamesNoParticularPage(
            String referrer, boolean isFromBrowser, boolean counts) {
        problems.pageRead("example.com", "/", List.of(), PageProblems.Session.NONE);
        problems.pageRead("example.com", "/form", List.of("/send"), PageProblems.Session.COOKIE);
        problems.pageRead("example.com", "/post", List.of(), PageProblems.Session.COOKIE_AND_TOKEN);
        for (String guest : List.of("first", "second")) {
            problems.writeRejected(
                    "example.com", new PageProblems.Write(referrer, isFromBrowser, guest), 419);
        }
        assertThat(problems.passesTokenPages("example.com")).isEqualTo(counts);
    }

    @Test
    void aRejectedWriteFromTheHomePageDoesNotTurnOffTheWholeSite() {
        problems.pageRead("example.com", "/", List.of(), PageProblems.Session.COOKIE);
        problems.writeRejected("example.com", new PageProblems.Write("/", true, "guest"), 403);
        assertThat(hint()).endsWith("cache=off exact=on --path '/'");
    }

    @Test
    void rejectedWritesFromSeveralPagesNameTheirFolder() {
        for (String page : List.of("/posts/1/", "/posts/2/", "/posts/3/")) {
            problems.pageRead("example.com", page, List.of(), PageProblems.Session.COOKIE);
            problems.writeRejected("example.com", new PageProblems.Write(page, true, "guest"), 403);
        }
        assertThat(hint()).endsWith("cache=off --path '/posts/**'");
    }
}
