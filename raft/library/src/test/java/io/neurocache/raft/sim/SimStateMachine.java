package io.neurocache.raft.sim;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Payload;
import io.neurocache.raft.sim.check.History;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A small map with sessions, so that a client's write is applied only once, however often it is in
 * the log.
 *
 * <p>It keeps a digest of everything applied, to compare two servers at the same index quickly.
 * Single-threaded.
 */
final class SimStateMachine {
    /**
     * The result of a write that is older than the latest one of its session. No client waits for
     * it.
     */
    static final long STALE = -1;

    private static final long OK = 1L << 32;

    private final int[] values;
    private final int[] seqs;
    private final long[] answers;
    private long lastApplied;
    private long digest;

    SimStateMachine(int keys, int clients) {
        values = new int[keys];
        seqs = new int[clients];
        answers = new long[clients];
    }

    long lastApplied() {
        return lastApplied;
    }

    long digest() {
        return digest;
    }

    int value(int key) {
        return values[key];
    }

    /** Resets the state. */
    void clear() {
        Arrays.fill(values, Command.ABSENT);
        Arrays.fill(seqs, 0);
        Arrays.fill(answers, 0);
        lastApplied = 0;
        digest = 0;
    }

    /** Applies the next entry; returns the result for its client, or {@link #STALE}. */
    long apply(Entry entry) {
        lastApplied = entry.index();
        if (!(entry.payload() instanceof Payload.Command command)) {
            digest = SimRandom.mix(digest + entry.term());
            return STALE;
        }
        ByteString byteString = command.bytes();

        int client = Command.client(byteString);
        int seq = Command.seq(byteString);
        digest = SimRandom.mix(digest + entry.term() + ((long) client << 40) + ((long) seq << 8));
        if (seq <= seqs[client]) {
            return seq == seqs[client] ? answers[client] : STALE;
        }
        seqs[client] = seq;
        answers[client] = write(byteString);
        digest += answers[client];
        return answers[client];
    }

    private long write(ByteString command) {
        int key = Command.key(command);
        int before = values[key];
        switch (Command.kind(command)) {
            case History.PUT -> values[key] = Command.argument(command);
            case History.DELETE -> {
                if (before == Command.ABSENT) {
                    return before;
                }
                values[key] = Command.ABSENT;
            }
            case History.CAS -> {
                if (before != Command.expect(command)) {
                    return before;
                }
                values[key] = Command.argument(command);
            }
            default -> throw new IllegalArgumentException("a read is no command");
        }
        return OK | before;
    }

    /** Returns whether a result means that the write took effect. */
    static boolean isOk(long answer) {
        return (answer & OK) != 0;
    }

    /** Returns the previous value in a result. */
    static int seen(long answer) {
        return (int) answer;
    }

    private int sizeBytes() {
        return 16 + 4 * values.length + 12 * seqs.length;
    }

    ByteString snapshot() {
        ByteBuffer buffer = ByteBuffer.allocate(sizeBytes());
        buffer.putLong(lastApplied).putLong(digest);
        for (int value : values) {
            buffer.putInt(value);
        }
        for (int client = 0; client < seqs.length; client++) {
            buffer.putInt(seqs[client]).putLong(answers[client]);
        }

        return ByteString.wrap(buffer.array());
    }

    void restore(ByteString snapshot) {
        ByteBuffer buffer = snapshot.buffer();
        lastApplied = buffer.getLong();
        digest = buffer.getLong();
        for (int key = 0; key < values.length; key++) {
            values[key] = buffer.getInt();
        }
        for (int client = 0; client < seqs.length; client++) {
            seqs[client] = buffer.getInt();
            answers[client] = buffer.getLong();
        }
    }
}
