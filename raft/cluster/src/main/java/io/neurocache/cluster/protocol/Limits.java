package io.neurocache.cluster.protocol;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.wire.InvalidKeyException;
import io.neurocache.raft.wire.Utf8;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Defines the limits that apply to client requests, and validates request fields against them. */
public final class Limits {
    /** The maximum size of a key, in bytes of UTF-8. */
    public static final int MAX_KEY_BYTES = 1024;

    /** The maximum size of a decoded value, in bytes. */
    public static final int MAX_VALUE_BYTES = 1 << 20;

    /** The maximum size of a client's name, in bytes of UTF-8. */
    public static final int MAX_CLIENT_BYTES = 128;

    public static final int MAX_PURGE_NAMES = 1000;

    /** The maximum size of a key, prefix or tag in a purge, in bytes of UTF-8. */
    public static final int MAX_PURGE_NAME_BYTES = 16 << 10;

    /**
     * The maximum combined size of all names in a purge. Applying a purge uses about twenty bytes
     * of heap for each byte of its names.
     */
    static final int MAX_PURGE_BYTES = 3 << 20;

    /**
     * The maximum combined size of the names in a purge that a leader accepts. A larger purge could
     * delay heartbeats for too long. Existing logs and snapshots may contain larger purges.
     */
    public static final int MAX_NEW_PURGE_BYTES = 128 << 10;

    public static final int MAX_PLACED = 2000;

    public static final int MAX_SCAN_ITEMS = 10_000;

    public static final int DEFAULT_SCAN_ITEMS = 1_000;

    /**
     * The maximum length of an address in characters. The limit allows for a domain name, a colon
     * and a port.
     */
    public static final int MAX_ADDRESS_CHARS = 260;

    private static final String HOST_NAME = "[\\w.-]+";
    private static final String IPV6 = "\\[\\p{XDigit}*:[\\p{XDigit}:.]+(?:%[\\w.-]+)?]";
    private static final String ADDRESS = "(?:" + HOST_NAME + "|" + IPV6 + "):\\d{1,5}";
    private static final String OF_TEXT = " bytes of UTF-8 without control characters";

    private Limits() {}

    /** Returns whether a key consists of 1 to 1024 bytes of UTF-8 without control characters. */
    public static boolean isKey(ByteString key) {
        return isKey(key.backing(), key.offset(), key.end());
    }

    /**
     * Returns whether a cache key, prefix or tag is valid. The rules are the same as for keys,
     * except that the size limit is 16 KiB.
     */
    public static boolean isPurgeName(ByteString name) {
        return Utf8.isName(name.backing(), name.offset(), name.end(), MAX_PURGE_NAME_BYTES);
    }

    /**
     * Returns whether a client name is valid. The rules are the same as for keys, except that the
     * size limit is 128 bytes.
     */
    public static boolean isClient(String client) {
        return Utf8.isName(client, MAX_CLIENT_BYTES);
    }

    static boolean isKey(byte[] bytes, int from, int to) {
        return Utf8.isName(bytes, from, to, MAX_KEY_BYTES);
    }

    static boolean isClient(byte[] bytes, int from, int to) {
        return Utf8.isName(bytes, from, to, MAX_CLIENT_BYTES);
    }

    // The checks below throw an IllegalArgumentException whose message is meant for the client.

    static void checkKey(ByteString key) {
        if (!isKey(key)) {
            throw new InvalidKeyException("a key must be 1 to " + MAX_KEY_BYTES + OF_TEXT);
        }
    }

    static void checkPurgeName(ByteString name) {
        if (!isPurgeName(name)) {
            throw new InvalidKeyException(
                    "a cache key, prefix or tag must be 1 to " + MAX_PURGE_NAME_BYTES + OF_TEXT);
        }
    }

    /**
     * Checks that both bounds of a scan are either valid keys or empty, and that the limit is in
     * range.
     */
    static void checkPage(ByteString prefix, ByteString after, int limit) {
        Stream.of(prefix, after).filter(bound -> bound.length() > 0).forEach(Limits::checkKey);
        checkRange("limit", limit, 1, MAX_SCAN_ITEMS);
    }

    static void checkRange(String field, long value, long min, long max) {
        if (value < min || value > max) {
            throw invalid(field, "be between " + min + " and " + max + ", not " + value);
        }
    }

    static void checkNotNegative(String field, long value) {
        checkRange(field, value, 0, Long.MAX_VALUE);
    }

    static void checkMember(long member) {
        checkRange("member", member, 1, Integer.MAX_VALUE);
    }

    static <T> List<T> checkList(String field, List<T> items, int min, int max, Consumer<T> check) {
        if (items.size() < min || items.size() > max) {
            throw invalid(
                    field,
                    "contain between " + min + " and " + max + " items, not " + items.size());
        }
        items.forEach(check);
        return List.copyOf(items);
    }

    static List<Long> checkMembers(List<Long> members) {
        return checkList("members", members, 0, Configuration.MAX_MEMBERS, Limits::checkMember);
    }

    /** Checks that other nodes can use a new member's addresses. The edge address may be empty. */
    static void checkReachable(String raft, String edge) {
        checkReachableAddress("raft", raft);
        if (!edge.isEmpty()) {
            checkReachableAddress("edge", edge);
        }
    }

    static void checkAddress(String field, String address) {
        boolean matches = address.length() <= MAX_ADDRESS_CHARS && address.matches(ADDRESS);
        int port = matches ? Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)) : 0;
        if (port < 1 || port > 65_535) {
            throw invalid(field, "be an address like 127.0.0.1:7000 or [::1]:7000");
        }
    }

    private static void checkReachableAddress(String field, String address) {
        checkAddress(field, address);
        if (address.startsWith("0.0.0.0:") || address.startsWith("[::]:")) {
            throw invalid(field, "be an address that other nodes can reach, not " + address);
        }
    }

    private static IllegalArgumentException invalid(String field, String rule) {
        return new IllegalArgumentException('"' + field + "\" must " + rule);
    }
}
