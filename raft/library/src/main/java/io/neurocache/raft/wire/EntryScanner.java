package io.neurocache.raft.wire;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Payload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Decodes the {@code entries} array, which is the last field of an AppendEntries frame. The array
 * has three kinds of elements:
 *
 * <ul>
 *   <li>A number sets the term of the entries that follow it.
 *   <li>An object is a command. The scanner finds its end by counting braces and brackets outside
 *       of strings, and copies it without parsing it. The state machine parses the command when it
 *       is applied.
 *   <li>An array is an internal entry, either {@code ["Noop"]} or {@code ["Reconfigure",{...}]}.
 *       Clients cannot forge these entries, because their commands are always objects.
 * </ul>
 */
final class EntryScanner {
    private static final int MAX_DIGITS = 18;
    private static final String SPACES = " \n\r\t";

    private final byte[] bytes;
    private final int end;
    private int position;

    /**
     * Creates a scanner for the entries in a frame.
     *
     * @param start the position of the array's opening bracket
     * @param end the position just after the end of the frame
     */
    EntryScanner(byte[] bytes, int start, int end) {
        this.bytes = bytes;
        this.position = start;
        this.end = end;
    }

    /**
     * Reads all entries and numbers them consecutively from {@code prevLogIndex + 1}. This method
     * may be called only once.
     */
    List<Entry> read(long prevLogIndex) throws WireException {
        List<Entry> entries = new ArrayList<>();
        expect('[');
        long term = 0;
        boolean more = peek() != ']';
        while (more) {
            byte next = peek();
            if (next >= '0' && next <= '9') {
                term = number();
            } else {
                long index = prevLogIndex + 1 + entries.size();
                entries.add(new Entry(term, index, payload(next)));
            }
            more = peek() == ',';
            if (more) {
                position++;
                peek();
            }
        }
        expect(']');
        expect('}');
        skipSpaces();
        if (position != end) {
            throw PeerReader.invalid("\"entries\" must be the last field");
        }
        return entries;
    }

    private Payload payload(byte next) throws WireException {
        int start = position;
        if (next != '{' && next != '[') {
            throw PeerReader.invalid("an entry must be a number, an object or an array");
        }
        skipNested();
        if (next == '{') {
            if (bytes[position - 1] != '}') {
                throw PeerReader.invalid("mismatched brackets in an entry");
            }
            return new Payload.Command(ByteString.wrap(Arrays.copyOfRange(bytes, start, position)));
        }
        try (JsonParser parser =
                Json.strictParser(ByteString.wrap(bytes, start, position - start))) {
            return internalEntry(parser);
        } catch (IOException | JacksonException e) {
            throw PeerReader.invalid("an internal entry must be Noop or Reconfigure");
        }
    }

    private static Payload internalEntry(JsonParser parser) throws IOException {
        parser.nextToken();
        String kind = parser.nextStringValue();
        Payload payload;
        if ("Noop".equals(kind)) {
            payload = new Payload.Noop();
        } else if ("Reconfigure".equals(kind) && parser.nextToken() == JsonToken.START_OBJECT) {
            payload = new Payload.Reconfigure(JsonRecords.read(parser, Configuration.class));
        } else {
            throw new IOException("unknown type of internal entry");
        }
        if (parser.nextToken() != JsonToken.END_ARRAY) {
            throw new IOException("too many items");
        }
        return payload;
    }

    /** Skips to the position after the matching closing bracket or brace. */
    private void skipNested() throws WireException {
        int depth = 0;
        do {
            if (position == end) {
                throw PeerReader.invalid("unterminated entry");
            }
            switch (bytes[position++]) {
                case '"' -> skipString();
                case '{', '[' -> depth++;
                case '}', ']' -> depth--;
                default -> {}
            }
        } while (depth > 0);
    }

    private void skipString() throws WireException {
        while (true) {
            position = Utf8.endOfPlain(bytes, position, end);
            if (position >= end) {
                throw PeerReader.invalid("unterminated string in an entry");
            }
            byte b = bytes[position++];
            if (b == '"') {
                return;
            }
            if (b == '\\') {
                position++;
            }
        }
    }

    private long number() throws WireException {
        int start = position;
        long value = 0;
        while (position < end && bytes[position] >= '0' && bytes[position] <= '9') {
            if (position - start == MAX_DIGITS) {
                throw PeerReader.invalid("a term is too large");
            }
            value = value * 10 + bytes[position++] - '0';
        }
        return value;
    }

    private byte peek() throws WireException {
        skipSpaces();
        if (position == end) {
            throw PeerReader.invalid("unterminated \"entries\"");
        }
        return bytes[position];
    }

    private void expect(char wanted) throws WireException {
        if (peek() != wanted) {
            throw PeerReader.invalid("\"entries\" must be an array and the last field");
        }
        position++;
    }

    private void skipSpaces() {
        while (position < end && SPACES.indexOf(bytes[position]) >= 0) {
            position++;
        }
    }
}
