package io.neurocache.neurod.monitoring.metrics;

import io.neurocache.base.Counters;
import io.neurocache.base.Histogram;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a metric. /metrics.json, /metrics and the reference are all written from it.
 *
 * @param section its object in /metrics.json
 * @param name its field there, with the unit last; empty if it is the whole section
 * @param family its name in /metrics; empty if it is not there
 * @param read returns a number, or a map from label values to numbers or histograms; several label
 *     values are a list. Null and NaN mean that it is unknown. For {@link Type#JSON} it may return
 *     anything that Jackson writes
 */
record Metric(
        String section,
        String name,
        String family,
        Type type,
        List<String> labels,
        String help,
        Function<Sample, @Nullable Object> read) {

    /** The types of Prometheus, and one for what it does not get. */
    enum Type {
        COUNTER,
        GAUGE,
        HISTOGRAM,
        /** Quantiles, labeled "p50" and so on. */
        SUMMARY,
        /** Text, tables, and numbers that Prometheus derives from other metrics. */
        JSON
    }

    boolean isInJson() {
        return !section.isEmpty();
    }

    /**
     * Appends a value of {@link #read} in the Prometheus text format 0.0.4, without unknown
     * numbers.
     */
    void expose(@Nullable Object value, StringBuilder out) {
        out.append("# HELP ").append(family).append(' ').append(help);
        out.append("\n# TYPE ").append(family).append(' ').append(Sample.lower(type)).append('\n');
        if (value instanceof Map<?, ?> series) {
            series.forEach((key, each) -> expose(labelsOf(key), each, out));
        } else {
            expose(List.of(), value, out);
        }
    }

    private List<String> labelsOf(Object key) {
        List<String> pairs = new ArrayList<>();
        for (Object each : key instanceof List<?> values ? values : List.of(key)) {
            String value = each.toString();
            if (type == Type.SUMMARY) {
                value = Double.toString(Integer.parseInt(value.substring(1)) / 100.0);
            }
            String escaped = value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
            pairs.add(labels.get(pairs.size()) + "=\"" + escaped + "\"");
        }
        return pairs;
    }

    private void expose(List<String> pairs, @Nullable Object value, StringBuilder out) {
        if (value instanceof Number number) {
            line(family, pairs, number.doubleValue(), out);
        } else if (value instanceof Histogram times && times.count() > 0) {
            long[] cumulative = times.cumulative();
            for (int i = 0; i < cumulative.length; i++) {
                List<String> withLimit = new ArrayList<>(pairs);
                Object limit = i == Histogram.LIMITS ? "+Inf" : Histogram.limitSeconds(i);
                withLimit.add("le=\"" + limit + "\"");
                line(family + "_bucket", withLimit, (double) cumulative[i], out);
            }
            line(family + "_sum", pairs, times.totalNanos() / 1e9, out);
            line(family + "_count", pairs, (double) cumulative[Histogram.LIMITS], out);
        }
    }

    private static void line(String name, List<String> pairs, double value, StringBuilder out) {
        out.append(name).append(pairs.isEmpty() ? " " : "{" + String.join(",", pairs) + "} ");
        out.append(value == (long) value ? Long.toString((long) value) : Double.toString(value));
        out.append('\n');
    }

    /**
     * Adds definitions to a list. A name may end with labels, as in {@code ops{op}}.
     *
     * @param section the object in /metrics.json; empty for metrics that only /metrics has
     * @param prefix precedes the names in /metrics
     */
    record Section(List<Metric> all, String section, String prefix) {
        void counter(String name, String help, Function<Sample, @Nullable Object> read) {
            add(Type.COUNTER, name, help, read);
        }

        void gauge(String name, String help, Function<Sample, @Nullable Object> read) {
            add(Type.GAUGE, name, help, read);
        }

        void json(String name, String help, Function<Sample, @Nullable Object> read) {
            add(Type.JSON, name, help, read);
        }

        /** Adds those counters of a module that belong to this section. */
        void counters(Counters definitions, Function<Sample, Counters> live) {
            for (int i = 0; i < definitions.all().size(); i++) {
                int index = i;
                Counters.Counter each = definitions.all().get(index);
                if (each.section().equals(section)) {
                    counter(
                            each.name(),
                            each.help(),
                            s -> live.apply(s).all().get(index).value().sum());
                }
            }
        }

        void add(Type type, String name, String help, Function<Sample, @Nullable Object> read) {
            List<String> parts = List.of(name.split("[{,}]", 0));
            String field = parts.getFirst();
            List<String> labels = parts.subList(1, parts.size());
            String suffix = type == Type.COUNTER ? "_total" : "";
            String family = type == Type.JSON ? "" : prefix + field + suffix;
            all.add(new Metric(section, field, family, type, labels, help, read));
        }
    }
}
