package io.neurocache.predict.replay;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Formatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Draws an SVG chart of savings or cost against cache size. Each trace gets a panel that has one
 * line per policy and marks the recommended size. The chart adapts to the viewer's light or dark
 * theme.
 */
final class SizePlot {
    private static final int WIDTH = 760;
    private static final int HEIGHT = 380;
    private static final int LEFT = 64;
    private static final int RIGHT = 110;
    private static final int TOP = 64;
    private static final int BOTTOM = 44;
    private static final int GRID_LINES = 5;
    private static final int LABEL_HEIGHT = 17;

    /**
     * The chart's style sheet, which uses the same colorblind-friendly palette as the
     * documentation.
     */
    private static final String STYLE =
            """
            <style>
            svg { --page: #ffffff; --text: #1f2328; --soft: #57606a; --grid: #d8dee4;
                  --c0: #0072b2; --c1: #d55e00; --c2: #00795c; --c3: #a34d87; --c4: #b07a00; --c5: #6e7681; }
            @media (prefers-color-scheme: dark) {
            svg { --page: #0d1117; --text: #e6edf3; --soft: #a5adb8; --grid: #30363d;
                  --c0: #56b4e9; --c1: #f0883e; --c2: #3fc79a; --c3: #dd8fc2; --c4: #e6c84f; --c5: #8b949e; } }
            text { font: 13px system-ui, -apple-system, 'Segoe UI', Roboto, 'DejaVu Sans', sans-serif; fill: var(--text); }
            .soft { fill: var(--soft); }
            .name { font-weight: 600; font-size: 15px; }
            </style>
            """;

    private static final int COLORS = 6;
    private static final String UNIT = "% of the origin cost saved";

    private final Formatter svg = new Formatter(Locale.ROOT);

    private SizePlot() {}

    private static double percent(ReplayRow row) {
        return 100 * row.saved();
    }

    static String svg(List<ReplayRow> rows) {
        Map<String, List<ReplayRow>> panels = new LinkedHashMap<>();
        rows.forEach(row -> panels.computeIfAbsent(row.trace(), _ -> new ArrayList<>()).add(row));

        return new SizePlot().draw(panels);
    }

    private String draw(Map<String, List<ReplayRow>> panels) {
        int height = panels.size() * HEIGHT;
        svg.format(
                "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" width=\"%1$d\""
                        + " height=\"%2$d\" role=\"img\" aria-labelledby=\"title\">%n<title"
                        + " id=\"title\">Cache size and %s</title>%n%s<rect width=\"100%%\""
                        + " height=\"100%%\" rx=\"8\" style=\"fill:var(--page)\"/>%n",
                WIDTH, height, escaped(UNIT), STYLE);
        int top = 0;
        for (Map.Entry<String, List<ReplayRow>> panel : panels.entrySet()) {
            svg.format("<g transform=\"translate(0,%d)\">%n", top);
            new Panel(panel.getKey(), panel.getValue()).draw();
            svg.format("</g>%n");
            top += HEIGHT;
        }
        return svg + "</svg>\n";
    }

    /** The chart for a single trace. */
    private final class Panel {
        private final String title;
        private final List<ReplayRow> rows;
        private final double max;
        private final double smallest;
        private final double largest;

        Panel(String title, List<ReplayRow> rows) {
            this.title = title;
            this.rows = rows;
            double most = rows.stream().mapToDouble(SizePlot::percent).max().orElse(1);
            // Choose a grid spacing of 1, 2 or 5 times a power of ten.
            double power = Math.pow(10, Math.floor(Math.log10(Math.max(most, 1e-6) / GRID_LINES)));
            double step = power;
            for (int factor : new int[] {2, 5, 10}) {
                step = step * GRID_LINES < most ? power * factor : step;
            }
            max = step * GRID_LINES;
            smallest = rows.stream().mapToLong(ReplayRow::capacity).min().orElse(1);
            largest = rows.stream().mapToLong(ReplayRow::capacity).max().orElse(1);
        }

        private double x(long capacity) {
            double share =
                    largest == smallest
                            ? 0.5
                            : Math.log(capacity / smallest) / Math.log(largest / smallest);
            return LEFT + share * (WIDTH - LEFT - RIGHT);
        }

        private double y(double shown) {
            return HEIGHT - BOTTOM - shown / max * (HEIGHT - TOP - BOTTOM);
        }

        void draw() {
            svg.format(
                    "<text x=\"%d\" y=\"26\" class=\"name\">%s</text>"
                            + "<text x=\"%1$d\" y=\"45\" class=\"soft\">%s</text>%n",
                    LEFT, escaped(title), escaped(UNIT));
            for (int step = 0; step <= GRID_LINES; step++) {
                double shown = max * step / GRID_LINES;
                svg.format(
                        "<path d=\"M%d %.1fH%d\" style=\"stroke:var(--grid)\"/><text x=\"%d\""
                                + " y=\"%.1f\" class=\"soft\" text-anchor=\"end\">%s</text>%n",
                        LEFT, y(shown), WIDTH - RIGHT, LEFT - 8, y(shown) + 4, number(shown));
            }
            ReplayRow best = Answer.best(rows);
            svg.format(
                    "<path d=\"M%.1f %dV%d\" stroke-dasharray=\"3 4\""
                            + " style=\"stroke:var(--soft)\"/><text x=\"%1$.1f\" y=\"%d\""
                            + " text-anchor=\"middle\">best</text>%n",
                    x(best.capacity()), TOP, HEIGHT - BOTTOM, TOP - 6);
            rows.stream().mapToLong(ReplayRow::capacity).distinct().forEach(this::size);
            Map<ReplayPolicy, List<ReplayRow>> lines = new LinkedHashMap<>();
            rows.forEach(
                    row -> lines.computeIfAbsent(row.policy(), _ -> new ArrayList<>()).add(row));
            int color = 0;
            List<Label> labels = new ArrayList<>();
            for (List<ReplayRow> line : lines.values()) {
                line.sort(Comparator.comparingLong(ReplayRow::capacity));
                line(line, color);
                ReplayRow last = line.getLast();
                labels.add(new Label(last.policy().label(), y(percent(last)), color++));
            }
            labels(labels);
        }

        private void size(long capacity) {
            svg.format(
                    "<text x=\"%.1f\" y=\"%d\" class=\"soft\" text-anchor=\"middle\">%s</text>%n",
                    x(capacity), HEIGHT - BOTTOM + 20, label(capacity));
        }

        private void line(List<ReplayRow> line, int color) {
            svg.format(
                    "<polyline fill=\"none\" stroke-width=\"2.5\"%s style=\"stroke:var(--c%d)\""
                            + " points=\"",
                    color < COLORS ? "" : " stroke-dasharray=\"6 3\"", color % COLORS);
            line.forEach(row -> svg.format("%.1f,%.1f ", x(row.capacity()), y(percent(row))));
            svg.format("\"/>%n");
            for (ReplayRow row : line) {
                svg.format(
                        "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"4\" style=\"fill:var(--c%d)\">"
                                + "<title>%s, %s: %s</title></circle>%n",
                        x(row.capacity()),
                        y(percent(row)),
                        color % COLORS,
                        row.policy().label(),
                        label(row.capacity()),
                        number(percent(row)));
            }
        }

        private String label(long capacity) {
            return Answer.size(capacity, rows.getFirst().sized());
        }
    }

    /** The policy name that is drawn at the right end of a line. */
    private record Label(String name, double y, int color) {}

    /** Draws the line labels, moving them down where necessary so that they do not overlap. */
    private void labels(List<Label> labels) {
        double free = 0;
        for (Label label : labels.stream().sorted(Comparator.comparingDouble(Label::y)).toList()) {
            double y = Math.max(free, label.y());
            free = y + LABEL_HEIGHT;
            svg.format(
                    "<text x=\"%d\" y=\"%.1f\" font-weight=\"600\""
                            + " style=\"fill:var(--c%d)\">%s</text>%n",
                    WIDTH - RIGHT + 10, y + 4, label.color() % COLORS, label.name());
        }
    }

    private static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }

    private static String number(double shown) {
        return String.format(Locale.ROOT, shown == Math.rint(shown) ? "%,.0f" : "%,.1f", shown);
    }
}
