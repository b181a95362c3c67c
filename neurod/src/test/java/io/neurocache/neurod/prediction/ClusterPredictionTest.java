package io.neurocache.neurod.prediction;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.admin.PredictionReport;
import io.neurocache.cluster.admin.PredictionReport.Checked;
import io.neurocache.cluster.admin.PredictionReport.Gain;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class ClusterPredictionTest {
    private static JsonNode node(int id, int evictions, int checked, int expected, int visited)
            throws IOException {
        String metrics =
                """
                {"node":{"id":%d},"storage":{"evictions":%d},"predict":{"pages":13,"pages_warm":8,
                "allowed_seconds":1200,"spent_seconds":{"shop":5},"policy_hit_ratio":0.5,
                "waits_avoided":{"refresh":10,"stale":5},"spent":{"refresh":20,"stale":4},
                "received":100,"received_for_visitors":70,"received_for_polls":2,
                "forecasts_checked":{"0-20":0,"20-40":%d},"forecasts_expected":{"20-40":%d},
                "forecasts_visited":{"20-40":%d}}}
                """
                        .formatted(id, evictions, checked, expected, visited);
        return AdminJson.read(metrics, JsonNode.class);
    }

    private static PredictionReport report() throws IOException {
        return ClusterPrediction.of(
                List.of(node(1, 0, 10, 3, 10), node(3, 1, 90, 22, 20)), List.of(2));
    }

    @Test
    void theRowsAddUpToWhatTheOriginsReceived() throws IOException {
        PredictionReport.Totals total = report().total();
        assertThat(total.mechanisms())
                .isEqualTo(Map.of("refresh", new Gain(20, 40), "stale", new Gain(10, 8)));
        assertThat(total.all()).isEqualTo(new Gain(30, 48));
        assertThat(List.of(total.received(), total.receivedForOthers(), total.warmPages()))
                .containsExactly(200L, 8L, 16L);
    }

    @Test
    void forecastsAreWeightedByTheirNumber() throws IOException {
        assertThat(report().total().forecasts().values())
                .containsExactly(
                        new Checked(0, 0, 0, null, null), new Checked(100, 25, 30, 0.25, 0.3));
    }

    @Test
    void theNodesShareTheAllowanceOfAnOrigin() throws IOException {
        assertThat(report().allowedSeconds()).isEqualTo(2400);
        assertThat(report().spentSeconds()).isEqualTo(Map.of("shop", 10.0));
    }

    @Test
    void policiesAreComparedOnlyAfterAnEviction() throws IOException {
        assertThat(report().nodes())
                .extracting(each -> each.node() + " " + each.hitRatio())
                .containsExactly("n1 null", "n3 0.5");
    }
}
