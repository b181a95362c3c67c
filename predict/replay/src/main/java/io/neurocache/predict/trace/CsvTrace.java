package io.neurocache.predict.trace;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.CsvRecordHandler;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import io.neurocache.predict.accesslog.LogEntry;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a trace from a CSV file (RFC 4180) with the columns {@code time,client,key,size}.
 *
 * <p>A file without a header row must have exactly these four columns. With a header row, the
 * columns may appear in any order and only {@code key} is required. The header may also declare a
 * {@code crawler} column (1 or 0), a {@code referrer} column (the key of the referring page) and a
 * {@code status} column, and may call the size column {@code bytes}. Any field except the key may
 * be left empty if its value is unknown.
 *
 * <p>Lines may end in CRLF or LF, and empty lines are skipped. Reading fails at the first invalid
 * line.
 */
final class CsvTrace {
    private static final List<String> COLUMNS = List.of("time", "client", "key", "size");

    /**
     * Extracts the line number from a FastCSV syntax error. FastCSV reports the number only in the
     * message text, and omits it for the first line.
     */
    private static final Pattern ERROR_LINE = Pattern.compile("line (\\d+)");

    /**
     * The maximum size of a CSV record, which is far above any server's limit for a request line.
     */
    private static final int MAX_RECORD_BYTES = 1 << 20;

    private final String name;
    private final InputStream in;

    /**
     * The fields of the current record. They are decoded as ISO 8859-1 so that every byte is
     * preserved.
     */
    private List<String> fields = List.of();

    private long recordLine;

    CsvTrace(String name, InputStream in) {
        this.name = name;
        this.in = in;
    }

    /**
     * Returns whether a file's first line looks like the start of a CSV trace, meaning that it is
     * either a header with a {@code key} column or a record with four valid fields.
     */
    static boolean recognizes(String line) {
        List<String> fields = List.of(line.strip().replace("\"", "").split(",", -1));
        return fields.contains("key")
                || (fields.size() == COLUMNS.size()
                        && fields.get(0).matches("[0-9]*(\\.[0-9]*)?")
                        && fields.get(3).matches("[0-9]*"));
    }

    void readInto(TraceBuilder trace) throws IOException {
        var handler =
                CsvRecordHandler.builder()
                        .maxFieldSize(MAX_RECORD_BYTES)
                        .maxRecordSize(MAX_RECORD_BYTES)
                        .build();
        // Check the number of fields ourselves, because the header row is optional.
        Iterator<CsvRecord> records =
                CsvReader.builder()
                        .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                        .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                        .allowUnclosedQuote(false)
                        .maxBufferSize(MAX_RECORD_BYTES)
                        .build(handler, in, StandardCharsets.ISO_8859_1)
                        .iterator();
        boolean hasRecord = readRecord(records);
        List<String> header = COLUMNS;
        if (fields.contains("key")) {
            header = fields;
            hasRecord = readRecord(records);
        }
        for (; hasRecord; hasRecord = readRecord(records)) {
            if (fields.size() != header.size()) {
                throw error("expected " + header.size() + " fields, found " + fields.size());
            }
            if (field(header, "key").isEmpty()) {
                throw error("the key is empty");
            }
            LogEntry entry = entry(header);
            if (entry.kind() == LogEntry.Kind.CACHEABLE) {
                trace.add(entry);
            } else {
                trace.skipped.merge(entry.kind(), 1L, Long::sum);
            }
        }
    }

    private LogEntry entry(List<String> header) throws TraceException {
        String time = field(header, "time");
        int decimals = time.indexOf('.') > 0 ? time.indexOf('.') : time.length();
        int status = status(field(header, "status"));
        long bytes = size(field(header, header.contains("size") ? "size" : "bytes"));
        return new LogEntry(
                LogEntry.Kind.ofStatus(status),
                status,
                time.isEmpty() ? LogEntry.UNKNOWN : number(time, decimals, "time"),
                field(header, "client"),
                field(header, "key"),
                status == 304 ? LogEntry.UNKNOWN : bytes,
                LogEntry.UNKNOWN,
                field(header, "crawler").equals("1"),
                field(header, "referrer"));
    }

    private int status(String text) throws TraceException {
        if (text.length() > 3) {
            throw error("the status is not an HTTP status code: \"" + text + '"');
        }
        return text.isEmpty() ? 200 : (int) number(text, text.length(), "status");
    }

    private String field(List<String> header, String column) {
        int index = header.lastIndexOf(column);
        return index < 0 ? "" : fields.get(index);
    }

    private long size(String text) throws TraceException {
        long bytes = text.isEmpty() ? LogEntry.UNKNOWN : number(text, text.length(), "size");
        if (bytes > LogEntry.MAX_BYTES) {
            throw error("the size is larger than 1 TiB: " + bytes);
        }
        return bytes;
    }

    private long number(String text, int end, String column) throws TraceException {
        long value = 0;
        for (int i = 0; i < end; i++) {
            int digit = text.charAt(i) - '0';
            if (digit < 0 || digit > 9 || value > (Long.MAX_VALUE - digit) / 10) {
                throw error("the " + column + " is not a number: \"" + text + '"');
            }
            value = value * 10 + digit;
        }
        return value;
    }

    /** Reads the next record into {@code fields}. Returns false at the end of the input. */
    private boolean readRecord(Iterator<CsvRecord> records) throws IOException {
        try {
            if (!records.hasNext()) {
                return false;
            }
            CsvRecord next = records.next();
            fields = next.getFields();
            recordLine = next.getStartingLineNumber();
            return true;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (CsvParseException e) {
            Matcher line = ERROR_LINE.matcher(e.toString());
            recordLine = line.find() ? Long.parseLong(line.group(1)) : 1;
            String problem =
                    String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage());
            throw error(problem.lines().findFirst().orElse("invalid CSV"));
        }
    }

    private TraceException error(String problem) {
        return new TraceException(name, recordLine, problem);
    }
}
