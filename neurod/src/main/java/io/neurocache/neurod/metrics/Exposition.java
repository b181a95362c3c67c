package io.neurocache.neurod.metrics;

import io.neurocache.base.Histogram;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes metrics in the Prometheus text format 0.0.4. Unknown values are left out. Confined to one
 * thread.
 */
final class Exposition {
    private final StringBuilder out = new StringBuilder(16_384);

    /** Adds a metric with the value that {@link Metric#read} has returned. */
    void add(Metric metric, @Nullable Object value) {
        out.append("# HELP ").append(metric.family()).append(' ').append(metric.help());
        out.append("\n# TYPE ").append(metric.family()).append(' ');
        out.append(Sample.lower(metric.type())).append('\n');
        if (value instanceof Map<?, ?> series) {
            series.forEach((key, each) -> add(metric, labels(metric, key), each));
        } else {
            add(metric, List.of(), value);
        }
    }

    private static List<String> labels(Metric metric, Object key) {
        List<String> labels = new ArrayList<>();
        for (Object each : key instanceof List<?> values ? values : List.of(key)) {
            String value =
                    metric.type() == Metric.Type.SUMMARY
                            ? Double.toString(
                                    Integer.parseInt(each.toString().substring(1)) / 100.0)
                            : each.toString();
            String escaped = value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
            labels.add(metric.labels().get(labels.size()) + "=\"" + escaped + "\"");
        }
        return labels;
    }

    private void add(Metric metric, List<String> labels, @Nullable Object value) {
        if (value instanceof Number number) {
            line(metric.family(), labels, number.doubleValue());
        } else if (value instanceof Histogram times && times.count() > 0) {
            long[] cumulative = times.cumulative();
            for (int i = 0; i < cumulative.length; i++) {
                List<String> withLimit = new ArrayList<>(labels);
                Object limit = i == Histogram.LIMITS ? "+Inf" : Histogram.limitSeconds(i);
                withLimit.add("le=\"" + limit + "\"");
                line(metric.family() + "_bucket", withLimit, (double) cumulative[i]);
            }
            line(metric.family() + "_sum", labels, times.totalNanos() / 1e9);
            line(metric.family() + "_count", labels, (double) cumulative[Histogram.LIMITS]);
        }
    }

    private void line(String name, List<String> labels, double value) {
        out.append(name).append(labels.isEmpty() ? " " : "{" + String.join(",", labels) + "} ");
        out.append(value == (long) value ? Long.toString((long) value) : Double.toString(value));
        out.append('\n');
    }

    @Override
    public String toString() {
        return out.toString();
    }
}
