package io.neurocache.predict.trace;

import io.neurocache.predict.accesslog.LogEntry;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads CSV files (RFC 4180) with the columns {@code time,client,key,size}.
 *
 * <p>A header may name the columns in any order; only {@code key} is required. It may add {@code
 * crawler} (1 or 0) and {@code referrer} (a key). Without a header, the file must have these four.
 * All fields except the key may be empty, if the time, client or size is unknown. Lines may end in
 * CR LF or LF, and empty ones are skipped. The first invalid line is an error.
 */
final class CsvTrace {
    private static final List<String> COLUMNS = List.of("time", "client", "key", "size");
    private static final int END = -1;

    /** Far more than any server allows for a request line. */
    private static final int MAX_RECORD_BYTES = 1 << 20;

    private final String name;
    private final InputStream in;

    /** The fields of the current record, in ISO 8859-1, which preserves every byte. */
    private final List<String> fields = new ArrayList<>();

    /** The byte after those that were consumed, or {@link #END}. */
    private int next;

    private long line = 1;
    private long recordLine;
    private int recordBytes;

    CsvTrace(String name, InputStream in) {
        this.name = name;
        this.in = in;
    }

    /** Returns whether a first line is a header with a key column, or has four valid fields. */
    static boolean recognizes(String line) {
        List<String> fields = List.of(line.strip().replace("\"", "").split(",", -1));
        return fields.contains("key")
                || (fields.size() == COLUMNS.size()
                        && fields.get(0).matches("[0-9]*(\\.[0-9]*)?")
                        && fields.get(3).matches("[0-9]*"));
    }

    void readInto(TraceBuilder trace) throws IOException {
        next = in.read();
        boolean hasRecord = readRecord();
        List<String> header = COLUMNS;
        if (fields.contains("key")) {
            header = List.copyOf(fields);
            hasRecord = readRecord();
        }
        for (; hasRecord; hasRecord = readRecord()) {
            if (fields.size() != header.size()) {
                throw error("expected " + header.size() + " fields, found " + fields.size());
            }
            if (field(header, "key").isEmpty()) {
                throw error("the key is empty");
            }
            String time = field(header, "time");
            int decimals = time.indexOf('.') > 0 ? time.indexOf('.') : time.length();
            trace.add(
                    new LogEntry(
                            LogEntry.Kind.CACHEABLE,
                            time.isEmpty() ? LogEntry.UNKNOWN : number(time, decimals, "time"),
                            field(header, "client"),
                            field(header, "key"),
                            size(field(header, "size")),
                            LogEntry.UNKNOWN,
                            field(header, "crawler").equals("1"),
                            field(header, "referrer")));
        }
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

    /** Reads the fields of the next record; returns false if the input has ended. */
    private boolean readRecord() throws IOException {
        do {
            recordBytes = 0;
        } while (skip('\n') || skip('\r'));
        if (next == END) {
            return false;
        }
        recordLine = line;
        fields.clear();
        do {
            fields.add(skip('"') ? quoted() : plain());
        } while (skip(','));
        skip('\r');
        if (next != '\n' && next != END) {
            throw error("misplaced quote or carriage return");
        }
        return true;
    }

    private String plain() throws IOException {
        StringBuilder field = new StringBuilder();
        while (next != ',' && next != '\n' && next != '\r' && next != '"' && next != END) {
            field.append(take());
        }
        return field.toString();
    }

    /** Reads the rest of a quoted field, in which quotes are doubled. */
    private String quoted() throws IOException {
        StringBuilder field = new StringBuilder();
        while (!skip('"') || next == '"') {
            if (next == END) {
                throw error("missing closing quote");
            }
            field.append(take());
        }
        return field.toString();
    }

    private boolean skip(char wanted) throws IOException {
        return next == wanted && take() == wanted;
    }

    private char take() throws IOException {
        if (++recordBytes > MAX_RECORD_BYTES) {
            throw error("record longer than 1 MiB");
        }
        char taken = (char) next;
        line += taken == '\n' ? 1 : 0;
        next = in.read();
        return taken;
    }

    private TraceException error(String problem) {
        return new TraceException(name, recordLine, problem);
    }
}
