package io.neurocache.raft.sim;

import io.neurocache.raft.ByteString;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A client's command for the state machine, in 16 bytes: client, kind, key, sequence number,
 * argument and expected value. Values are positive numbers; {@link #ABSENT} represents a missing
 * value.
 */
final class Command {
    static final int ABSENT = 0;

    /** The length of these commands. */
    static final int LENGTH = 16;

    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private Command() {}

    static ByteString encode(int client, int kind, int key, int seq, int argument, int expect) {
        byte[] bytes = new byte[LENGTH];
        bytes[0] = (byte) client;
        bytes[1] = (byte) kind;
        bytes[2] = (byte) key;
        INT.set(bytes, 4, seq);
        INT.set(bytes, 8, argument);
        INT.set(bytes, 12, expect);
        return ByteString.wrap(bytes);
    }

    static int client(ByteString command) {
        return command.array()[0];
    }

    static int kind(ByteString command) {
        return command.array()[1];
    }

    static int key(ByteString command) {
        return command.array()[2];
    }

    static int seq(ByteString command) {
        return (int) INT.get(command.array(), 4);
    }

    static int argument(ByteString command) {
        return (int) INT.get(command.array(), 8);
    }

    static int expect(ByteString command) {
        return (int) INT.get(command.array(), 12);
    }
}
