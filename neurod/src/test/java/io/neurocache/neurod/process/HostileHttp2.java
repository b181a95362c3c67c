package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;

/** Floods of valid frames, and frames that no client may send, over HTTP/2 without TLS. */
final class HostileHttp2 extends Traffic {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int WINDOW_UPDATE = 8;
    private static final int CONTINUATION = 9;
    private static final byte[] EMPTY = {};

    private final InetSocketAddress server;

    HostileHttp2(InetSocketAddress server) {
        this.server = server;
    }

    @Override
    void once() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1));
        frame(out, SETTINGS, 0, 0, EMPTY);
        attack(out);
        try (Socket socket = new Socket()) {
            socket.setSoTimeout(100);
            socket.connect(server, 5_000);
            socket.getOutputStream().write(out.toByteArray());
            socket.getInputStream().readNBytes(random.nextInt(50_000));
        } catch (IOException expected) {
            // The server may close such a connection at any point.
            random.nextInt();
        }
    }

    private void attack(ByteArrayOutputStream out) {
        int times = 1 + random.nextInt(400);
        switch (random.nextInt(8)) {
            case 0 -> {
                for (int i = 0; i < times; i++) {
                    frame(out, HEADERS, 5, 1 + 2 * i, get("/good/" + random.nextInt(500)));
                    frame(out, RST_STREAM, 0, 1 + 2 * i, new byte[] {0, 0, 0, 8});
                }
            }
            case 1 -> {
                for (int i = 0; i < times; i++) {
                    frame(out, HEADERS, 5, 1 + 2 * i, get("/never-" + random.nextInt(500)));
                }
            }
            case 2 -> {
                frame(out, HEADERS, 1, 1, get("/good/1"));
                for (int i = 0; i < times; i++) {
                    frame(out, CONTINUATION, 0, 1, get("/x"));
                }
            }
            case 3 -> {
                for (int i = 0; i < times; i++) {
                    frame(out, PING, 0, 0, new byte[8]);
                }
            }
            case 4 -> {
                for (int i = 0; i < times; i++) {
                    frame(out, SETTINGS, 0, 0, new byte[] {0, 4, 0, 0, 0, (byte) i});
                }
            }
            case 5 -> {
                frame(out, HEADERS, 4, 1, get("/cache/x"));
                for (int i = 0; i < times; i++) {
                    frame(out, DATA, 0, 1, EMPTY);
                }
            }
            case 6 -> frame(out, WINDOW_UPDATE, 0, random.nextInt(3), new byte[4]);
            default -> {
                for (int i = 0; i < times; i++) {
                    byte[] payload = new byte[random.nextInt(64)];
                    random.nextBytes(payload);
                    frame(out, random.nextInt(12), random.nextInt(256), random.nextInt(9), payload);
                }
            }
        }
    }

    /** Returns a header block of literals without indexing. */
    private static byte[] get(String path) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        String[] fields = {":method", "GET", ":scheme", "http", ":authority", "a", ":path", path};
        for (int i = 0; i < fields.length; i += 2) {
            block.write(0);
            for (String text : new String[] {fields[i], fields[i + 1]}) {
                block.write(text.length());
                block.writeBytes(text.getBytes(ISO_8859_1));
            }
        }
        return block.toByteArray();
    }

    private static void frame(
            ByteArrayOutputStream out, int type, int flags, int stream, byte[] payload) {
        out.writeBytes(
                ByteBuffer.allocate(9 + payload.length)
                        .put((byte) (payload.length >> 16))
                        .putShort((short) payload.length)
                        .put((byte) type)
                        .put((byte) flags)
                        .putInt(stream)
                        .put(payload)
                        .array());
    }
}
