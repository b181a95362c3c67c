package io.neurocache.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.testing.TestReport.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestReportTest {
    private final TestReport report;

    TestReportTest(@TempDir Path project) throws IOException {
        Path target = project.resolve("edge/target");
        write(
                target.resolve("surefire-reports/TEST-a.xml"),
                """
                <testcase classname="a.GlobTest" name="matches" time="2.0"/>
                <testcase classname="a.GlobTest" name="needsLinux"><skipped/></testcase>
                <testcase classname="a.GlobTest" name="holds(Seeds)" time="0.1">
                  <failure message="With -Dseed=42: wrong"/>
                </testcase>
                """);
        write(
                target.resolve("failsafe-reports/TEST-b.xml"),
                """
                <testcase classname="a.PeersIT" name="initializationError"><error/></testcase>
                <testcase classname="a.PeersIT" name="executionError"><error/></testcase>
                <testcase classname="a.PeersIT" name="waits" time="6.0"/>
                """);
        Path old = target.resolve("surefire-reports/TEST-old.xml");
        write(old, "<testcase classname='a.DeletedTest' name='ran'/>");
        Files.setLastModifiedTime(old, FileTime.fromMillis(0));
        report = TestReport.read(project, "edge", Instant.ofEpochSecond(1));
    }

    @Test
    void countsOnlyTheTestsOfThisBuild() {
        assertThat(report.counts()).isEqualTo("Tests run: 6, Failures: 1, Errors: 2, Skipped: 1");
    }

    @Test
    void rerunCommandIncludesMethodAndSeed() {
        assertThat(report.with(Outcome.FAILURE).getFirst().command(false, Map.of()))
                .isEqualTo("./mvnw -Dquick -pl edge -am test -Dtest='a.GlobTest#holds' -Dseed=42");
    }

    @Test
    void rerunCommandKeepsTheOptionsOfTheTest() {
        Map<String, String> options =
                Map.of(
                        "purge.faults",
                        ".*",
                        "seed",
                        "1",
                        "test",
                        "G*",
                        "maven.test.failure.ignore",
                        "true");

        assertThat(report.with(Outcome.FAILURE).getFirst().command(false, options))
                .endsWith("-Dtest='a.GlobTest#holds' -Dpurge.faults='.*' -Dseed=42");
    }

    @Test
    void classLevelFailureRerunsTheWholeClass() {
        assertThat(report.with(Outcome.ERROR))
                .extracting(test -> test.command(true, Map.of()))
                .containsOnly(
                        "./mvnw -Dquick -Pfull -pl edge -am verify -Dtest=None"
                                + " -Dit.test='a.PeersIT'");
    }

    @Test
    void aPatternThatMatchesNoTestIsAnError() {
        TestReport empty = new TestReport(List.of());

        assertThat(empty.unmatchedChoice(Map.of("test", "Typo")).orElseThrow())
                .startsWith("No tests matched -Dtest=Typo.");
        assertThat(empty.unmatchedChoice(Map.of())).isEmpty();
        assertThat(report.unmatchedChoice(Map.of("test", "GlobTest"))).isEmpty();
    }

    @Test
    void everyPatternInAListMustMatch() {
        for (String typo : List.of("Glob", "a.Typo", "GlobTest#typo*", "PeersIT")) {
            assertThat(report.unmatchedChoice(Map.of("test", "GlobTest," + typo)).orElse(""))
                    .startsWith("No tests matched -Dtest=" + typo + ".");
        }
        assertThat(report.unmatchedChoice(Map.of("test", "Typo", "it.test", "PeersIT")))
                .isPresent();
    }

    @Test
    void acceptsSurefiresPatternSyntax() {
        String patterns =
                "a.GlobTest#holds, G*Test#mat*+holds,**/GlobTest.java,a.**,!Other,%regex[.*]";

        assertThat(report.unmatchedChoice(Map.of("test", patterns))).isEmpty();
    }

    @Test
    void reportsNoMatchingIntegrationTestDespiteUnitTests() {
        TestReport oneUnitTest = new TestReport(report.with(Outcome.FAILURE));

        assertThat(oneUnitTest.unmatchedChoice(Map.of("it.test", "PeersIT"))).isPresent();
        assertThat(report.unmatchedChoice(Map.of("test", "None", "it.test", "PeersIT"))).isEmpty();
    }

    @Test
    void integrationTestsHaveAHigherSlowThreshold() {
        assertThat(report.slowTests())
                .containsExactly("   6.0 s  a.PeersIT#waits", "   2.0 s  a.GlobTest#matches");
    }

    private static void write(Path file, String tests) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, "<testsuite>" + tests + "</testsuite>");
    }
}
