package io.neurocache.cluster.sim;

import io.neurocache.raft.Message;
import io.neurocache.raft.sim.SimRandom;
import io.neurocache.raft.sim.check.Violation;
import io.neurocache.raft.wire.Frames;
import io.neurocache.raft.wire.PeerFrame;
import io.neurocache.raft.wire.PeerReader;
import io.neurocache.raft.wire.WireException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Drops, duplicates and reorders Raft messages within a connection. TCP does that only when a
 * connection is replaced, which is too rare to test what Raft promises. Single-threaded.
 */
final class MessageFaults {
    private final SimRandom random;
    private int permille;
    private Predicate<Message> isAllowed = _ -> true;

    MessageFaults(SimRandom random) {
        this.random = random;
    }

    /** Sets how many messages per thousand are dropped, duplicated or delayed. */
    void setRate(int affectedPermille) {
        permille = affectedPermille;
    }

    /** From now on, drops every message that does not match the filter. */
    void allowOnly(Predicate<Message> allowed) {
        isAllowed = allowed;
    }

    /** Returns a filter for one direction of one connection. */
    UnaryOperator<byte[]> newFilter() {
        return new Filter();
    }

    private final class Filter implements UnaryOperator<byte[]> {
        private final List<byte[]> delayed = new ArrayList<>();

        /** The bytes of a frame that is still incomplete. */
        private byte[] rest = {};

        @Override
        public byte[] apply(byte[] bytes) {
            ByteBuffer all =
                    ByteBuffer.allocate(rest.length + bytes.length).put(rest).put(bytes).flip();
            ByteArrayOutputStream passed = new ByteArrayOutputStream();
            while (all.remaining() >= Frames.LENGTH_BYTES
                    && all.remaining() - Frames.LENGTH_BYTES >= all.getInt(all.position())) {
                byte[] frame = new byte[Frames.LENGTH_BYTES + all.getInt(all.position())];
                all.get(frame);
                pass(frame, passed);
            }
            rest = Arrays.copyOfRange(all.array(), all.position(), all.limit());
            return passed.toByteArray();
        }

        private void pass(byte[] frame, ByteArrayOutputStream passed) {
            if (!(parse(frame) instanceof PeerFrame.Rpc(Message message))) {
                passed.writeBytes(frame);
                return;
            }
            if (!isAllowed.test(message)) {
                return;
            }
            // An affected message arrives now, later, both or never.
            boolean isAffected = random.chance(permille);
            if (!isAffected || random.nextBoolean()) {
                passed.writeBytes(frame);
            }
            if (isAffected && random.nextBoolean()) {
                delayed.add(frame);
            } else if (!delayed.isEmpty() && random.chance(300)) {
                passed.writeBytes(delayed.remove(random.nextInt(delayed.size())));
            }
        }
    }

    private static PeerFrame parse(byte[] frame) {
        try {
            return PeerReader.read(frame, Frames.LENGTH_BYTES, frame.length - Frames.LENGTH_BYTES);
        } catch (WireException e) {
            throw new Violation("NoInvalidMessage", "a server sends an invalid frame: " + e);
        }
    }
}
