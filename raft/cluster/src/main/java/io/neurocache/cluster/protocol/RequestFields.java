package io.neurocache.cluster.protocol;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.Fields;
import io.neurocache.raft.wire.Json;
import io.neurocache.raft.wire.WireException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates the fields of a request. Each method checks one kind of field and throws an error that
 * names the field. Confined to the calling thread.
 */
final class RequestFields {
    private static final String HOST_NAME = "[\\w.-]+";
    private static final String IPV6 = "\\[\\p{XDigit}*:[\\p{XDigit}:.]+(?:%[\\w.-]+)?]";
    private static final String ADDRESS = "(?:" + HOST_NAME + "|" + IPV6 + "):\\d{1,5}";

    private final Fields fields;
    private final long id;

    /** Creates a validator; errors contain this request id. */
    RequestFields(Fields fields, long id) {
        this.fields = fields;
        this.id = id;
    }

    long id() {
        return id;
    }

    boolean has(String name) {
        return fields.has(name);
    }

    boolean isNull(String name) {
        return fields.isNull(name);
    }

    String string(String name) throws WireException {
        String text = fields.string(name);
        if (text == null) {
            throw invalid("\"" + name + "\" must be a string");
        }
        return text;
    }

    boolean bool(String name) throws WireException {
        if (!fields.has(name)) {
            return false;
        }
        Boolean truth = fields.bool(name);
        if (truth == null) {
            throw invalid("\"" + name + "\" must be true or false");
        }
        return truth;
    }

    long nonNegative(String name) throws WireException {
        long position = fields.number(name, -1);
        if (position < 0) {
            throw invalid("\"" + name + "\" must be an integer from 0 to 2^63-1");
        }
        return position;
    }

    private ByteString utf8(String name, ErrorCode notUnicode) throws WireException {
        String text = string(name);
        if (!Json.isUnicode(text)) {
            throw WireException.rejected(
                    notUnicode, "\"" + name + "\" has an unpaired surrogate", id);
        }
        return ByteString.utf8(text);
    }

    ByteString key() throws WireException {
        ByteString key = utf8("key", ErrorCode.INVALID_KEY);
        if (!Limits.isKey(key)) {
            throw WireException.rejected(
                    ErrorCode.INVALID_KEY,
                    "a key must be 1 to "
                            + Limits.MAX_KEY_BYTES
                            + " bytes of UTF-8 without control characters",
                    id);
        }
        return key;
    }

    /** Returns a prefix or a start position, which is a valid key or empty. */
    ByteString optionalKey(String name) throws WireException {
        if (!fields.has(name)) {
            return ByteString.EMPTY;
        }
        ByteString part = utf8(name, ErrorCode.INVALID_KEY);
        if (part.length() > 0 && !Limits.isKey(part)) {
            throw WireException.rejected(
                    ErrorCode.INVALID_KEY, "\"" + name + "\" is not a valid key", id);
        }
        return part;
    }

    ByteString name(String text) throws WireException {
        ByteString name = Json.isUnicode(text) ? ByteString.utf8(text) : ByteString.EMPTY;
        if (!Limits.isPurgeName(name)) {
            throw WireException.rejected(
                    ErrorCode.INVALID_KEY,
                    "a cache key, prefix or tag must be 1 to "
                            + Limits.MAX_PURGE_NAME_BYTES
                            + " bytes of UTF-8 without control characters",
                    id);
        }
        return name;
    }

    List<ByteString> names(String field) throws WireException {
        List<String> texts = fields.strings(field);
        if (texts == null || texts.isEmpty() || texts.size() > Limits.MAX_PURGE_NAMES) {
            throw invalid(
                    "\""
                            + field
                            + "\" must be a list of 1 to "
                            + Limits.MAX_PURGE_NAMES
                            + " strings");
        }
        List<ByteString> names = new ArrayList<>(texts.size());
        for (String text : texts) {
            names.add(name(text));
        }
        return names;
    }

    /** Returns a prefix or a start position in the order of cache keys, or an empty string. */
    ByteString optionalName(String field) throws WireException {
        return fields.has(field) && !string(field).isEmpty()
                ? name(string(field))
                : ByteString.EMPTY;
    }

    ByteString hash(String text) throws WireException {
        try {
            byte[] hash = HexFormat.of().parseHex(text);
            if (hash.length == CacheObject.HASH_BYTES) {
                return ByteString.wrap(hash);
            }
        } catch (IllegalArgumentException _) {
            // Handled below.
        }
        throw invalid("a hash must be " + CacheObject.HASH_BYTES + " bytes in hexadecimal");
    }

    /** Returns a flat list of equally sized groups; an empty list if the field is missing. */
    List<Object> groups(String name, int itemsPerGroup) throws WireException {
        List<Object> items = fields.has(name) ? fields.items(name) : List.of();
        if (items == null
                || items.size() % itemsPerGroup != 0
                || items.size() / itemsPerGroup > Limits.MAX_PLACED) {
            throw invalid(
                    "\"" + name + "\" must be a list of at most " + Limits.MAX_PLACED + " objects");
        }
        return items;
    }

    int limit() throws WireException {
        if (!fields.has("limit")) {
            return Limits.DEFAULT_SCAN_ITEMS;
        }
        long limit = fields.number("limit", 0);
        if (limit < 1 || limit > Limits.MAX_SCAN_ITEMS) {
            throw invalid("\"limit\" must be from 1 to " + Limits.MAX_SCAN_ITEMS);
        }
        return (int) limit;
    }

    ByteString value(String name, String encodingName) throws WireException {
        ByteString value =
                fields.has(encodingName)
                        ? base64(name, encodingName)
                        : utf8(name, ErrorCode.INVALID_REQUEST);
        if (value.length() > Limits.MAX_VALUE_BYTES) {
            throw WireException.rejected(
                    ErrorCode.TOO_LARGE,
                    "\""
                            + name
                            + "\" has "
                            + value.length()
                            + " bytes, but the limit is "
                            + Limits.MAX_VALUE_BYTES,
                    id);
        }
        return value;
    }

    private ByteString base64(String name, String encodingName) throws WireException {
        if (!string(encodingName).equals("base64")) {
            throw invalid("\"" + encodingName + "\" must be \"base64\"");
        }
        ByteString decoded = Json.decodeBase64(string(name));
        if (decoded == null) {
            throw invalid("\"" + name + "\" must be base64");
        }
        return decoded;
    }

    WriteId writeId() throws WireException {
        if (!fields.has("client") && !fields.has("seq")) {
            return WriteId.NONE;
        }
        String client = string("client");
        if (!Json.isUnicode(client) || !Limits.isClient(client)) {
            throw invalid(
                    "\"client\" must be 1 to "
                            + Limits.MAX_CLIENT_BYTES
                            + " bytes without control characters");
        }
        long seq = fields.number("seq", 0);
        if (seq < 1) {
            throw invalid("\"seq\" must be an integer from 1 to 2^63-1");
        }
        return new WriteId(client, seq);
    }

    Consistency consistency() throws WireException {
        if (!fields.has("read")) {
            return Consistency.LINEARIZABLE;
        }
        String read = string("read");
        for (Consistency consistency : Consistency.values()) {
            if (consistency.text().equals(read)) {
                return consistency;
            }
        }
        throw invalid("\"read\" must be \"linearizable\" or \"stale\"");
    }

    int member() throws WireException {
        long member = fields.number("member", 0);
        if (member < 1 || member > Integer.MAX_VALUE) {
            throw invalid("\"member\" must be an integer from 1 to 2^31-1");
        }
        return (int) member;
    }

    List<Long> members() throws WireException {
        List<Long> members = fields.has("members") ? fields.numbers("members") : List.of();
        if (members == null
                || members.size() > Configuration.MAX_MEMBERS
                || members.stream().anyMatch(id -> id < 1 || id > Integer.MAX_VALUE)) {
            throw invalid("\"members\" must be a list of member ids");
        }
        return members;
    }

    String edge() throws WireException {
        return fields.has("edge") ? address("edge") : "";
    }

    private String address(String name) throws WireException {
        String address = string(name);
        if (!isAddress(address)) {
            throw invalid("\"" + name + "\" must be an address like 127.0.0.1:7000 or [::1]:7000");
        }
        return address;
    }

    /** Returns an address that other hosts connect to. */
    String reachableAddress(String name) throws WireException {
        String address = address(name);
        if (address.startsWith("0.0.0.0:") || address.startsWith("[::]:")) {
            throw invalid(
                    "\""
                            + name
                            + "\" must be an address that other nodes can reach, not "
                            + address);
        }
        return address;
    }

    private static boolean isAddress(String text) {
        if (text.length() > Limits.MAX_ADDRESS_CHARS || !text.matches(ADDRESS)) {
            return false;
        }
        int port = Integer.parseInt(text.substring(text.lastIndexOf(':') + 1));
        return port >= 1 && port <= 65_535;
    }

    WireException invalid(String message) {
        return WireException.rejected(ErrorCode.INVALID_REQUEST, message, id);
    }

    /** Returns a list of strings; null if it is missing or has another type. */
    @Nullable List<String> strings(String name) {
        return fields.strings(name);
    }

    /** Returns a list of integers; null if it is missing or has another type. */
    @Nullable List<Long> numbers(String name) {
        return fields.numbers(name);
    }
}
