package io.neurocache.neurod.monitoring.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.admin.AdminJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ProblemTest {
    private static String document(String name) throws IOException {
        return Files.readString(Path.of("../docs", name));
    }

    /**
     * An alert rule without a kind label covers all kinds. The promtool tests check that these
     * rules fire.
     */
    @ParameterizedTest
    @EnumSource
    void everySeverityHasAnAlertRuleForAllKinds(Problem.Severity severity) throws IOException {
        String rule = "expr: neurocache_problems{severity=" + AdminJson.write(severity) + "} > 0\n";
        assertThat(document("monitoring/alerts.yaml")).as(rule).contains(rule);
    }

    @ParameterizedTest
    @EnumSource
    void everyKindIsDocumented(Finding.Kind kind) throws IOException {
        assertThat(document("reference/metrics.md")).contains("`" + kind.text() + "`");
    }

    @Test
    void aFaultOfTheReportingNodeIsItsOwn() {
        assertThat(List.of("lease-lost", "reload-failed", "disk-full:/a")).allMatch(Problem::isOwn);
        assertThat(List.of("node-down:n2", "origin-failing:http://a")).noneMatch(Problem::isOwn);
    }

    @Test
    void hasTheDocumentedFieldsInJson() {
        Problem problem =
                new Problem("a:b", Problem.Severity.WARNING, "b", 7, 2, 3, 4, "M.", "H.", "s=1");
        assertEquals(
                """
                {"id":"a:b","severity":"warning","subject":"b","since":7,"count":2,"errors":3,"stale":4,\
                "message":"M.","hint":"H.","setting":"s=1","own":false}\
                """,
                AdminJson.write(problem));
    }
}
