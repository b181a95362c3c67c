package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;

/**
 * Sends requests that are truncated, malformed, smuggled or endless, or that go to misbehaving
 * origins.
 */
final class HostileHttp1 extends Traffic {
    private static final List<String> PATHS =
            List.of(
                    "good",
                    "dead",
                    "drop",
                    "dropLater",
                    "shorter",
                    "longer",
                    "endless",
                    "garbage",
                    "never",
                    "stall");
    private static final List<String> MALFORMED =
            List.of(
                    "GET / HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n",
                    "GET / HTTP/9.9\r\nHost: a\r\n\r\n",
                    "GET /\u0000 HTTP/1.1\r\nHost: a\r\n\r\n",
                    "POST / HTTP/1.1\r\n"
                            + "Host: a\r\n"
                            + "Content-Length: 5\r\n"
                            + "Content-Length: 6\r\n\r\n"
                            + "hello",
                    "POST / HTTP/1.1\r\n"
                            + "Host: a\r\n"
                            + "Content-Length: 4\r\n"
                            + "Transfer-Encoding: chunked\r\n\r\n"
                            + "0\r\n\r\n"
                            + "GET /good/1 HTTP/1.1\r\n\r\n",
                    "POST / HTTP/1.1\r\n"
                            + "Host: a\r\n"
                            + "Transfer-Encoding: chunked\r\n\r\n"
                            + "ffffffffffffffff\r\n",
                    "GET / HTTP/1.1\r\nHost: a\r\nA: b\r\n c\r\n\r\n",
                    "GET / HTTP/1.1\nHost: a\n\n",
                    "CONNECT a:1 HTTP/1.1\r\nHost: a:1\r\n\r\n",
                    "PUT /cache/x HTTP/1.1\r\n"
                            + "Host: a\r\n"
                            + "Content-Length: 99999999999999999999\r\n\r\n",
                    "OPTIONS * HTTP/1.1\r\nHost: a\r\nMax-Forwards: -1\r\n\r\n");

    /**
     * The connections per round, which are enough to reveal a leak of one descriptor per
     * connection.
     */
    private static final int CONNECTIONS = 5;

    private final InetSocketAddress server;

    HostileHttp1(InetSocketAddress server) {
        this.server = server;
    }

    @Override
    void once() {
        for (int i = 0; i < CONNECTIONS; i++) {
            connect();
        }
    }

    private void connect() {
        try (Socket socket = new Socket()) {
            socket.setSoTimeout(200);
            socket.connect(server, 5_000);
            attack(socket);
            if (random.nextBoolean()) {
                socket.setSoLinger(true, 0); // closes with a reset
            }
        } catch (IOException expected) {
            // The server may close such a connection at any point.
            random.nextInt();
        }
    }

    private void attack(Socket socket) throws IOException {
        switch (random.nextInt(7)) {
            case 0, 1 -> {
                send(socket, get(any(PATHS)));
                read(socket, random.nextInt(1 << random.nextInt(17)));
            }
            case 2 -> {
                String request = get("good");
                send(socket, request.substring(0, random.nextInt(request.length())));
            }
            case 3 -> {
                byte[] noise = new byte[1 + random.nextInt(2_000)];
                random.nextBytes(noise);
                socket.getOutputStream().write(noise);
                read(socket, 1_000);
            }
            case 4 -> {
                send(socket, any(MALFORMED));
                read(socket, 10_000);
            }
            case 5 -> {
                String field = "X-" + "y".repeat(random.nextInt(9_000)) + ": z\r\n";
                String head = get("good");
                send(socket, head.substring(0, head.length() - 2) + field.repeat(20) + "\r\n");
                read(socket, 1_000);
            }
            default -> {
                send(socket, get(any(PATHS)).repeat(1 + random.nextInt(50)));
                read(socket, random.nextInt(100_000));
            }
        }
    }

    private String get(String kind) {
        String path = kind + (kind.equals("good") || kind.equals("dead") ? "/" : "-");
        return "GET /" + path + random.nextInt(1_000) + " HTTP/1.1\r\nHost: a\r\n\r\n";
    }

    private String any(List<String> all) {
        return all.get(random.nextInt(all.size()));
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
    }

    private static void read(Socket socket, int bytes) throws IOException {
        InputStream in = socket.getInputStream();
        byte[] buffer = new byte[8_192];
        for (int left = bytes; left > 0; ) {
            int read = in.read(buffer, 0, Math.min(left, buffer.length));
            if (read < 0) {
                return;
            }
            left -= read;
        }
    }
}
