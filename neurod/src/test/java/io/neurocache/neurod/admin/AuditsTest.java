package io.neurocache.neurod.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.model.insight.AuditLog;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the report that combines the checks of all nodes. */
class AuditsTest {
    @Test
    void aReportWithFewSavingsSaysThatUncacheablePagesAreNotChecked() {
        var log = new AuditLog();
        log.observed("*", new AuditLog.Load(10, 0, 0), new AuditLog.Load(3, 0, 0));
        var node = new Audits(log.reports(), List.of(), Set.of("*"));
        assertThat(Audits.report("*", List.of(node)).summary())
                .anyMatch(line -> line.startsWith("Uncacheable pages are not checked."));
    }

    @Test
    void aRequestThatBeganBeforeAResetDoesNotBreakTheReport() {
        var log = new AuditLog();
        log.observed("*", AuditLog.Load.NONE, new AuditLog.Load(1, 100, 0));
        var node = new Audits(log.reports(), List.of(), Set.of("*"));
        assertThat(Audits.report("*", List.of(node)).summary())
                .contains("So far, caching would not have saved any requests.");
    }

    @Test
    void aPageWithAnInconclusiveCheckIsNotCalledSafe() {
        var log = new AuditLog();
        log.checked("*", "https://example.com/", AuditLog.Result.VOLATILE, 5);
        log.checked("*", "https://example.com/", AuditLog.Result.INCONCLUSIVE, 1);
        var node = new Audits(log.reports(), List.of(), Set.of());
        assertThat(Audits.report("*", List.of(node, node)).lines(10))
                .containsSubsequence(
                        "Of 10 responses checked against the origin, 0 were wrong.",
                        "The report may be incomplete, because 2 responses could not be checked.",
                        "Pages with inconclusive checks:",
                        "  https://example.com/ (2 responses)")
                .noneMatch(line -> line.contains("safe"));
    }
}
