package io.neurocache.predict.replay;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/**
 * The format of a replay's report. Cells that look like numbers are treated as numbers, and empty
 * ones as unknown.
 */
enum ReplayOutput {
    TABLE,
    /** CSV (RFC 4180) with a header. */
    CSV,
    JSON;

    /** Writes rows, each with as many cells as the header. */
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

    private static void table(List<String> header, List<List<String>> rows, PrintStream out) {
        int[] widths = new int[header.size()];
        for (int i = 0; i < widths.length; i++) {
            widths[i] = header.get(i).length();
            for (List<String> row : rows) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        List<String> shown = header.stream().map(name -> name.replace('_', ' ')).toList();
        line(shown.stream().map(name -> name.toUpperCase(Locale.ROOT)).toList(), widths, rows, out);
        rows.forEach(row -> line(row, widths, rows, out));
    }

    /** Numbers and their headers are right-aligned. */
    private static void line(
            List<String> cells, int[] widths, List<List<String>> rows, PrintStream out) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < widths.length; i++) {
            String cell = cells.get(i);
            String room = " ".repeat(widths[i] - cell.length());
            boolean isNumber = !rows.isEmpty() && isNumber(rows.getFirst().get(i));
            line.append(i == 0 ? "" : "  ").append(isNumber ? room + cell : cell + room);
        }
        out.println(line.toString().stripTrailing());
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
        return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
    }
}
