package io.neurocache.predict.replay;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import tools.jackson.core.io.JsonStringEncoder;

/**
 * The output format of a replay report. Cells that look like numbers are formatted as numbers, and
 * empty cells represent unknown values.
 */
enum ReplayOutput {
    TABLE,
    /** Comma-separated values (RFC 4180) with a header row. */
    CSV,
    JSON;

    /** Writes a table in this format. Every row must have as many cells as the header. */
    void write(List<String> header, List<List<String>> rows, PrintStream out) {
        switch (this) {
            case TABLE -> table(header, rows, out);
            case CSV -> {
                csv(header, out);
                rows.forEach(row -> csv(row, out));
            }
            case JSON -> json(header, rows, out);
        }
    }

    /** Writes a plain-text table in which numeric columns are right-aligned. */
    private static void table(List<String> header, List<List<String>> rows, PrintStream out) {
        List<List<String>> lines = new ArrayList<>(rows);
        lines.addFirst(
                header.stream().map(it -> it.replace('_', ' ').toUpperCase(Locale.ROOT)).toList());
        StringJoiner format = new StringJoiner("  ");
        for (int i = 0; i < header.size(); i++) {
            int column = i;
            int width = lines.stream().map(line -> line.get(column).length()).reduce(1, Math::max);
            boolean isNumber = !rows.isEmpty() && isNumber(rows.getFirst().get(column));
            format.add((isNumber ? "%" : "%-") + width + "s");
        }
        lines.forEach(
                line -> out.println(format.toString().formatted(line.toArray()).stripTrailing()));
    }

    private static void csv(List<String> cells, PrintStream out) {
        out.print(String.join(",", cells.stream().map(ReplayOutput::quotedCsv).toList()) + "\r\n");
    }

    private static void json(List<String> header, List<List<String>> rows, PrintStream out) {
        StringJoiner objects = new StringJoiner(",", "[", "\n]\n");
        for (List<String> row : rows) {
            StringJoiner fields = new StringJoiner(",", "\n  {", "}");
            for (int i = 0; i < header.size(); i++) {
                String cell = row.get(i);
                String value = cell.isEmpty() ? "null" : isNumber(cell) ? cell : quotedJson(cell);
                fields.add(quotedJson(header.get(i)) + ':' + value);
            }
            objects.add(fields.toString());
        }
        out.print(objects);
    }

    private static boolean isNumber(String cell) {
        return cell.matches("-?(0|[1-9][0-9]*)(\\.[0-9]+)?");
    }

    private static String quotedCsv(String text) {
        boolean plain = text.chars().noneMatch(c -> c == ',' || c == '"' || c == '\n' || c == '\r');
        return plain ? text : '"' + text.replace("\"", "\"\"") + '"';
    }

    private static String quotedJson(String text) {
        var quoted = new StringBuilder("\"");
        JsonStringEncoder.getInstance().quoteAsString(text, quoted);
        return quoted.append('"').toString();
    }
}
