package io.neurocache.edge.testing;

import io.neurocache.testing.TestTimeouts;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;

/**
 * One end of an HTTP/2 connection that can send arbitrary frames, valid or not. Encodes fields as
 * HPACK literals without indexing. Confined to one thread.
 */
public final class Http2Frames implements AutoCloseable {
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

    public static final int DATA = 0;
    public static final int HEADERS = 1;
    public static final int PRIORITY = 2;
    public static final int RST_STREAM = 3;
    public static final int SETTINGS = 4;
    public static final int PING = 6;
    public static final int GOAWAY = 7;
    public static final int WINDOW_UPDATE = 8;
    public static final int CONTINUATION = 9;
    public static final int PRIORITY_UPDATE = 16;

    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;
    private final Socket socket;
    private final DataInputStream input;
    private final ByteArrayOutputStream held = new ByteArrayOutputStream();
    private boolean corked;

    /** A received frame. */
    public record Frame(int type, int flags, int stream, ByteBuffer payload) {
        public String text() {
            return StandardCharsets.ISO_8859_1.decode(payload.duplicate()).toString();
        }

        /** Returns the error code of RST_STREAM or GOAWAY. */
        public int errorCode() {
            return payload.getInt(type == GOAWAY ? 4 : 0);
        }

        public boolean endsStream() {
            return (flags & END_STREAM) != 0;
        }
    }

    private Http2Frames(Socket socket) throws IOException {
        socket.setSoTimeout(TestTimeouts.MILLIS);
        socket.setTcpNoDelay(true);
        this.socket = socket;
        this.input = new DataInputStream(socket.getInputStream());
    }

    /** Connects to a server with prior knowledge, and sends the preface with empty SETTINGS. */
    public static Http2Frames connect(InetSocketAddress server) throws IOException {
        Http2Frames client = new Http2Frames(new Socket(server.getAddress(), server.getPort()));
        client.write(PREFACE.getBytes(StandardCharsets.ISO_8859_1));
        return client.send(SETTINGS, 0, 0, new byte[0]);
    }

    /** Reads the preface of a client that has connected, and sends no SETTINGS. */
    public static Http2Frames accept(Socket client) throws IOException {
        Http2Frames server = new Http2Frames(client);
        byte[] preface = server.input.readNBytes(PREFACE.length());
        if (preface.length == 0) {
            // A pool drops a connection that it is opening once another one can take the request.
            throw new EOFException("the client has left before its preface");
        }
        if (!new String(preface, StandardCharsets.ISO_8859_1).equals(PREFACE)) {
            throw new AssertionError("the client does not speak HTTP/2");
        }
        return server;
    }

    /**
     * Holds frames back until the next {@link #await}, which sends them at once. Without this, a
     * server that closes the connection during a flood makes one of the client's writes fail.
     */
    public Http2Frames cork() {
        corked = true;
        return this;
    }

    private void write(byte[] bytes) throws IOException {
        if (corked) {
            held.writeBytes(bytes);
        } else {
            socket.getOutputStream().write(bytes);
        }
    }

    public Http2Frames send(int type, int flags, int stream, byte[] payload) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(9 + payload.length);
        frame.put((byte) (payload.length >> 16)).putShort((short) payload.length);
        frame.put((byte) type).put((byte) flags).putInt(stream).put(payload);
        write(frame.array());
        return this;
    }

    public Http2Frames headers(int stream, boolean end, String... fields) throws IOException {
        return send(HEADERS, END_HEADERS | (end ? END_STREAM : 0), stream, block(fields));
    }

    public Http2Frames data(int stream, boolean end, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        return send(DATA, end ? END_STREAM : 0, stream, bytes);
    }

    public Http2Frames reset(int stream) throws IOException {
        return send(RST_STREAM, 0, stream, new byte[] {0, 0, 0, 8});
    }

    /** Encodes names and values, alternating. */
    public static byte[] block(String... fields) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        for (int i = 0; i < fields.length; i += 2) {
            block.write(0);
            literal(block, fields[i]);
            literal(block, fields[i + 1]);
        }
        return block.toByteArray();
    }

    private static void literal(ByteArrayOutputStream block, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        if (bytes.length < 127) {
            block.write(bytes.length);
        } else {
            block.write(127);
            int rest = bytes.length - 127;
            for (; rest >= 128; rest >>= 7) {
                block.write((rest & 127) | 128);
            }
            block.write(rest);
        }
        block.writeBytes(bytes);
    }

    /** Returns the next frame of one of these types; skips others. */
    public Frame await(Integer... types) throws IOException {
        if (corked) {
            corked = false;
            write(held.toByteArray());
            held.reset();
        }
        Set<Integer> wanted = new HashSet<>(Set.of(types));
        while (true) {
            Frame frame = next();
            if (wanted.contains(frame.type())) {
                return frame;
            }
        }
    }

    private Frame next() throws IOException {
        try {
            int length = (input.readUnsignedByte() << 16) | input.readUnsignedShort();
            int type = input.readUnsignedByte();
            int flags = input.readUnsignedByte();
            int stream = input.readInt();
            byte[] payload = new byte[length];
            input.readFully(payload);
            return new Frame(type, flags, stream, ByteBuffer.wrap(payload));
        } catch (EOFException e) {
            throw new IOException("the other end closed the connection", e);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
