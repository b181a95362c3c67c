package io.neurocache.neurod.monitoring.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.neurod.monitoring.health.Finding.Kind;
import io.neurocache.neurod.monitoring.health.Problem.Severity;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ProblemTrackerTest {
    private static final String ORIGIN = "http://app:9001";

    private final List<String> reports = new ArrayList<>();
    private final ProblemTracker tracker =
            new ProblemTracker((problem, change) ->
                    reports.add(change + " " + problem.id() + " " + problem.count()));
    private long second;

    private void update(Finding... findings) {
        tracker.update(List.of(findings), Set.of(), ++second * 1_000, second * 1_000);
    }

    private static Finding origin(int errors, String message) {
        return new Finding(
                Kind.ORIGIN_FAILING,
                Severity.ERROR,
                ORIGIN,
                errors,
                message,
                "",
                "",
                VisitorEffect.NONE);
    }

    @Test
    void aProblemStartsWhenItIsFoundTwiceInARow() {
        update(origin(1, "a"));
        assertEquals(List.of(), tracker.problems());
        update();
        update(origin(1, "a"));
        update(origin(2, "a"));
        Problem problem = tracker.problems().getFirst();
        assertEquals("origin-failing:" + ORIGIN, problem.id());
        assertEquals(3_000, problem.sinceMillis());
        assertEquals(3, problem.count());
        assertEquals(List.of("STARTED origin-failing:" + ORIGIN + " 3"), reports);
    }

    @Test
    void flappingProblemIsReportedOnce() {
        for (int i = 0; i < 20; i++) {
            update(origin(0, "a"));
            update(origin(0, "a"));
            update();
            update();
        }
        assertEquals(List.of("STARTED origin-failing:" + ORIGIN + " 1"), reports);
        reports.clear();
        for (int i = 0; i < 7; i++) {
            update();
        }
        assertEquals(List.of(), reports);
        update();
        assertEquals(List.of("ENDED origin-failing:" + ORIGIN + " 1"), reports);
        assertEquals(List.of(), tracker.problems());
    }

    @Test
    void definitelyResolvedProblemEndsImmediately() {
        update(origin(1, "a"));
        update(origin(1, "a"));
        tracker.update(
                List.of(), Set.of("origin-failing:" + ORIGIN), ++second * 1_000, second * 1_000);
        assertEquals(List.of(), tracker.problems());
        assertEquals("ENDED origin-failing:" + ORIGIN + " 2", reports.getLast());
    }

    @Test
    void reportsChangesImmediatelyAndCountsPeriodically() {
        update(origin(1, "a"));
        for (int i = 0; i < 12; i++) {
            update(origin(1, "a"));
        }
        update(origin(1, "b"));
        assertEquals(
                List.of(
                        "STARTED origin-failing:" + ORIGIN + " 2",
                        "CHANGED origin-failing:" + ORIGIN + " 12",
                        "CHANGED origin-failing:" + ORIGIN + " 14"),
                reports);
    }

    @Test
    void sortsBySeverity() {
        Finding dropped =
                new Finding(
                        Kind.ACCESS_LOG_DROPPING,
                        Severity.WARNING,
                        "",
                        1,
                        "a",
                        "",
                        "",
                        VisitorEffect.NONE);
        Finding errors =
                new Finding(
                        Kind.VISITOR_ERRORS,
                        Severity.ERROR,
                        "",
                        1,
                        "b",
                        "",
                        "",
                        VisitorEffect.NONE);
        update(dropped);
        update(dropped, errors);
        update(dropped, errors);
        assertEquals(
                List.of("visitor-errors", "access-log-dropping"),
                tracker.problems().stream().map(Problem::id).toList());
    }

    @Test
    void clockJumpsDoNotAffectProblems() {
        List<Finding> found = List.of(Kind.NO_LEADER.of("", ""));
        tracker.update(found, Set.of(), 0, 0);
        tracker.update(found, Set.of(), 1_000, 3_600_000);
        assertThat(reports).isEmpty();
        tracker.update(found, Set.of(), 3_000, 3_602_000);
        tracker.update(List.of(), Set.of(), 4_000, 0);
        assertThat(reports).containsExactly("STARTED no-leader 1");
    }

    @Test
    void manyProblemsOfOneKindDoNotHideAnotherKind() {
        List<Finding> found = new ArrayList<>();
        for (int id = 1; id <= 200; id++) {
            found.add(Kind.PEER_UNREACHABLE.about("n" + id, "", ""));
        }
        found.add(Kind.DISK_STALLED.of("", ""));
        tracker.update(found, Set.of(), 0, 0);
        tracker.update(found, Set.of(), 60_000, 0);

        assertThat(tracker.problems())
                .extracting(Problem::kind)
                .contains("disk-stalled")
                .hasSize(ProblemTracker.MAX_PROBLEMS + 1);
    }

    private static List<Finding> failingOrigins(Severity severity) {
        List<Finding> found = new ArrayList<>();
        for (int id = 0; id < ProblemTracker.MAX_PROBLEMS; id++) {
            found.add(Kind.ORIGIN_FAILING.about("http://app" + id, "", "").as(severity));
        }
        return found;
    }

    @Test
    void problemBeyondTheLimitIsFoundAndListedOnceThereIsRoom() {
        Finding last = origin(1, "a");
        List<Finding> found = failingOrigins(Severity.ERROR);
        found.add(last);
        update(found.toArray(Finding[]::new));
        update(found.toArray(Finding[]::new));

        assertThat(tracker.find(last.id())).isNotNull();
        assertThat(tracker.problems()).hasSize(ProblemTracker.MAX_PROBLEMS);
        assertThat(reports).hasSize(ProblemTracker.MAX_PROBLEMS);

        for (int i = 0; i < 11; i++) {
            update(last);
        }
        assertThat(tracker.problems()).extracting(Problem::id).containsExactly(last.id());
        assertThat(tracker.find(found.getFirst().id())).isNull();
    }

    @Test
    void manyWarningsDoNotHideAnErrorOfTheSameKind() {
        List<Finding> found = failingOrigins(Severity.WARNING);
        found.add(origin(1, "a"));
        update(found.toArray(Finding[]::new));
        update(found.toArray(Finding[]::new));

        assertEquals(Severity.ERROR, tracker.problems().getFirst().severity());
    }
}
