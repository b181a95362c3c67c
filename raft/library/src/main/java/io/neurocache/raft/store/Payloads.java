package io.neurocache.raft.store;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Joins;
import io.neurocache.raft.MemberEndpoints;
import io.neurocache.raft.Payload;
import io.neurocache.raft.Recovery;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Encodes and decodes entry payloads for the log files. A command is stored verbatim. A
 * configuration is stored as three lists of IDs, a map of addresses and a map of directory IDs,
 * each prefixed with its length. These are followed by the cluster ID and the optional join and
 * recovery records.
 */
final class Payloads {
    /** The maximum encoded size of an address, allowing four UTF-8 bytes per character. */
    private static final int MAX_ADDRESS_BYTES = 4 * MemberEndpoints.MAX_CHARS;

    /**
     * An upper bound on the encoded size of a configuration without its addresses. It allows for
     * five full lists with 12 bytes per element.
     */
    private static final int MAX_LIST_BYTES = 5 * 12 * Joins.MAX_DIRECTORIES;

    private Payloads() {}

    static byte type(Payload payload) {
        return switch (payload) {
            case Payload.Noop() -> LogRecord.NOOP;
            case Payload.Command _ -> LogRecord.COMMAND;
            case Payload.Reconfigure _ -> LogRecord.RECONFIGURE;
        };
    }

    /** Returns the encoded payload, which the caller must not modify. */
    static ByteString bytes(Payload payload) {
        return switch (payload) {
            case Payload.Noop() -> ByteString.EMPTY;
            case Payload.Command(ByteString byteString) -> byteString;
            case Payload.Reconfigure(Configuration configuration) -> bytes(configuration);
        };
    }

    /**
     * Decodes a record's payload.
     *
     * @param bytes the encoded payload. The result takes ownership of this array.
     * @throws IllegalArgumentException if the bytes are invalid for this type
     */
    static Payload payload(byte type, byte[] bytes) {
        return switch (type) {
            case LogRecord.NOOP -> new Payload.Noop();
            case LogRecord.COMMAND -> new Payload.Command(ByteString.wrap(bytes));
            case LogRecord.RECONFIGURE ->
                    new Payload.Reconfigure(configuration(littleEndian(bytes)));
            default -> throw new IllegalArgumentException("unknown entry type " + type);
        };
    }

    static ByteString bytes(Configuration configuration) {
        Recovery recovery = configuration.recovery();
        int addressBytes =
                2 * MAX_ADDRESS_BYTES * (configuration.addresses().size() + recovery.lost().size());
        byte[] bytes = new byte[MAX_LIST_BYTES + addressBytes];
        ByteBuffer target = littleEndian(bytes);
        put(target, configuration.voters());
        put(target, configuration.outgoing());
        put(target, configuration.learners());
        putAddresses(target, configuration.addresses());
        put(target, configuration.directoryIds());
        target.putLong(configuration.clusterId());
        boolean isRecovered = !recovery.equals(Recovery.NONE);
        if (isRecovered || !configuration.joins().equals(Joins.NONE)) {
            put(target.putInt(configuration.joins().lastId()), configuration.joins().directories());
        }
        if (isRecovered) {
            target.putLong(recovery.term())
                    .putLong(recovery.forkIndex())
                    .putLong(recovery.forkTerm());
            put(target, recovery.survivors());
            putAddresses(target, recovery.lost());
        }
        return ByteString.wrap(bytes, 0, target.position());
    }

    private static void putAddresses(ByteBuffer target, Map<Integer, MemberEndpoints> addresses) {
        target.putInt(addresses.size());
        addresses.forEach((id, each) -> {
            put(target.putInt(id), each.raft());
            put(target, each.service());
        });
    }

    private static void put(ByteBuffer target, SortedMap<Integer, Long> directories) {
        target.putInt(directories.size());
        directories.forEach((id, each) -> target.putInt(id).putLong(each));
    }

    private static void put(ByteBuffer target, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        target.putInt(bytes.length).put(bytes);
    }

    private static void put(ByteBuffer target, SortedSet<Integer> ids) {
        target.putInt(ids.size());
        ids.forEach(target::putInt);
    }

    /**
     * Decodes a configuration that was encoded by {@link #bytes}. The encoding must end exactly at
     * the buffer's limit.
     *
     * @throws IllegalArgumentException if the encoding is invalid
     */
    static Configuration configuration(ByteBuffer source) {
        try {
            return new Configuration(
                    ids(source),
                    ids(source),
                    ids(source),
                    addresses(source),
                    directories(source),
                    source.getLong(),
                    source.hasRemaining()
                            ? new Joins(source.getInt(), directories(source))
                            : Joins.NONE,
                    source.hasRemaining() ? recovery(source) : Recovery.NONE);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException(
                    "the encoded membership configuration is truncated", e);
        }
    }

    private static Recovery recovery(ByteBuffer source) {
        return new Recovery(
                source.getLong(),
                source.getLong(),
                source.getLong(),
                ids(source),
                addresses(source));
    }

    private static int count(ByteBuffer source) {
        int count = source.getInt();
        if (count < 0 || count > 2 * Configuration.MAX_MEMBERS) {
            throw new IllegalArgumentException(
                    "a list in the membership configuration has an invalid length of " + count);
        }
        return count;
    }

    private static SortedSet<Integer> ids(ByteBuffer source) {
        SortedSet<Integer> ids = new TreeSet<>();
        for (int left = count(source); left > 0; left--) {
            ids.add(source.getInt());
        }
        return ids;
    }

    private static SortedMap<Integer, MemberEndpoints> addresses(ByteBuffer source) {
        SortedMap<Integer, MemberEndpoints> addresses = new TreeMap<>();
        for (int left = count(source); left > 0; left--) {
            int id = source.getInt();
            addresses.put(id, new MemberEndpoints(text(source), text(source)));
        }
        return addresses;
    }

    private static SortedMap<Integer, Long> directories(ByteBuffer source) {
        SortedMap<Integer, Long> directories = new TreeMap<>();
        for (int left = count(source); left > 0; left--) {
            directories.put(source.getInt(), source.getLong());
        }
        return directories;
    }

    private static String text(ByteBuffer source) {
        int length = source.getInt();
        if (length < 0 || length > MAX_ADDRESS_BYTES) {
            throw new IllegalArgumentException(
                    "an address has an invalid length of " + length + " bytes");
        }
        byte[] bytes = new byte[length];
        source.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static ByteBuffer littleEndian(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
