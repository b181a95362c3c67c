package io.neurocache.raft.store;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Joins;
import io.neurocache.raft.MemberEndpoints;
import io.neurocache.raft.Payload;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Encodes payloads for records. A command is stored as it is; a configuration as three lists of ids
 * and two maps, for addresses and data directories, each with its length first.
 */
final class Payloads {
    /** UTF-8 needs up to four bytes for each character. */
    private static final int MAX_ADDRESS_BYTES = 4 * MemberEndpoints.MAX_CHARS;

    private static final int LISTS = 5;

    private Payloads() {}

    static byte type(Payload payload) {
        return switch (payload) {
            case Payload.Noop() -> LogRecord.NOOP;
            case Payload.Command _ -> LogRecord.COMMAND;
            case Payload.Reconfigure _ -> LogRecord.RECONFIGURE;
        };
    }

    /** Returns the length of the result of {@link #bytes}. */
    static int length(Payload payload) {
        return switch (payload) {
            case Payload.Noop() -> 0;
            case Payload.Command(ByteString byteString) -> byteString.length();
            case Payload.Reconfigure(Configuration configuration) -> length(configuration);
        };
    }

    /** Returns the encoded payload, which must not be written to. */
    static ByteString bytes(Payload payload) {
        return switch (payload) {
            case Payload.Noop() -> ByteString.EMPTY;
            case Payload.Command(ByteString byteString) -> byteString;
            case Payload.Reconfigure(Configuration configuration) -> {
                byte[] target = new byte[length(configuration)];
                put(littleEndian(target), configuration);
                yield ByteString.wrap(target);
            }
        };
    }

    /**
     * Decodes the payload of a record.
     *
     * @param bytes owned by the payload from now on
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

    static int length(Configuration configuration) {
        int ids =
                configuration.voters().size()
                        + configuration.outgoing().size()
                        + configuration.learners().size();
        int length =
                Long.BYTES
                        + Integer.BYTES * (LISTS + ids)
                        + (Integer.BYTES + Long.BYTES) * configuration.directoryIds().size();
        for (MemberEndpoints memberEndpoints : configuration.addresses().values()) {
            length +=
                    3 * Integer.BYTES
                            + utf8(memberEndpoints.raft()).length
                            + utf8(memberEndpoints.service()).length;
        }
        int joins = configuration.joins().directories().size();
        return configuration.joins().equals(Joins.NONE)
                ? length
                : length + 2 * Integer.BYTES + (Integer.BYTES + Long.BYTES) * joins;
    }

    static void put(ByteBuffer target, Configuration configuration) {
        put(target, configuration.voters());
        put(target, configuration.outgoing());
        put(target, configuration.learners());
        target.putInt(configuration.addresses().size());
        configuration
                .addresses()
                .forEach((id, memberEndpoints) -> {
                    target.putInt(id);
                    put(target, memberEndpoints.raft());
                    put(target, memberEndpoints.service());
                });
        put(target, configuration.directoryIds());
        target.putLong(configuration.clusterId());
        if (!configuration.joins().equals(Joins.NONE)) {
            put(target.putInt(configuration.joins().lastId()), configuration.joins().directories());
        }
    }

    private static void put(ByteBuffer target, SortedMap<Integer, Long> directories) {
        target.putInt(directories.size());
        directories.forEach((id, each) -> target.putInt(id).putLong(each));
    }

    private static void put(ByteBuffer target, String text) {
        byte[] bytes = utf8(text);
        target.putInt(bytes.length).put(bytes);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static void put(ByteBuffer target, SortedSet<Integer> ids) {
        target.putInt(ids.size());
        ids.forEach(target::putInt);
    }

    /**
     * Reads a configuration written by {@link #put}, which must end at the buffer's limit.
     *
     * @throws IllegalArgumentException if it is invalid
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
                            : Joins.NONE);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("a configuration is truncated", e);
        }
    }

    private static int count(ByteBuffer source) {
        int count = source.getInt();
        if (count < 0 || count > 2 * Configuration.MAX_MEMBERS) {
            throw new IllegalArgumentException("a list in a configuration has length " + count);
        }
        return count;
    }

    private static SortedSet<Integer> ids(ByteBuffer source) {
        int count = count(source);
        SortedSet<Integer> ids = new TreeSet<>();
        for (int i = 0; i < count; i++) {
            ids.add(source.getInt());
        }
        return ids;
    }

    private static SortedMap<Integer, MemberEndpoints> addresses(ByteBuffer source) {
        int count = count(source);
        SortedMap<Integer, MemberEndpoints> addresses = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            int id = source.getInt();
            addresses.put(id, new MemberEndpoints(text(source), text(source)));
        }
        return addresses;
    }

    private static SortedMap<Integer, Long> directories(ByteBuffer source) {
        int count = count(source);
        SortedMap<Integer, Long> directories = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            directories.put(source.getInt(), source.getLong());
        }
        return directories;
    }

    private static String text(ByteBuffer source) {
        int length = source.getInt();
        if (length < 0 || length > MAX_ADDRESS_BYTES) {
            throw new IllegalArgumentException("an address has " + length + " bytes");
        }
        byte[] bytes = new byte[length];
        source.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static ByteBuffer littleEndian(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
