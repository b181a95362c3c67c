package io.neurocache.neurod.monitoring.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.model.insight.FormProblems;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the commands that the problems with forms suggest. */
class FormFindingsTest {
    private final FormProblems problems = new FormProblems(() -> 0);

    private String hint() {
        return TrafficCheck.describe(problems.current().getFirst()).hint();
    }

    private String hintIfEveryPageHas(String action) {
        for (int page = 0; page < 5; page++) {
            problems.pageRead("example.com", "/" + page, List.of(action), true);
        }
        return hint();
    }

    @Test
    void onlyAnActionThatIsSafeToIgnoreIsPutIntoACommand() {
        assertThat(hintIfEveryPageHas("/news")).endsWith("'example.com' ignore-forms+=/news");
        assertThat(hintIfEveryPageHas("/$(reboot)")).endsWith("--path PAGES");
        assertThat(hintIfEveryPageHas(FormProblems.ESSENTIAL)).doesNotContain("neuroctl");
    }

    @Test
    void aRejectedWriteFromTheHomePageDoesNotTurnOffTheWholeSite() {
        problems.pageRead("example.com", "/", List.of(), true);
        problems.writeRejected("example.com", "/", 403);
        assertThat(hint()).endsWith("cache=off exact=on --path '/'");
    }

    @Test
    void rejectedWritesFromSeveralPagesNameTheirFolder() {
        for (String page : List.of("/posts/1/", "/posts/2/", "/posts/3/")) {
            problems.pageRead("example.com", page, List.of(), true);
            problems.writeRejected("example.com", page, 403);
        }
        assertThat(hint()).endsWith("cache=off --path '/posts/**'");
    }
}
