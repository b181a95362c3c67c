package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.neurocache.testing.TestTimeouts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Reads a node's event stream over a plain socket like a browser: event by event, and resuming
 * after a dropped connection. This class is not thread-safe.
 */
final class WireReader implements AutoCloseable {
    private static final int MAX_EVENTS = 100_000;

    private final InetSocketAddress address;
    private final String credentials;
    private final String query;
    private Socket socket = new Socket();
    private BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    private long lastId = -1;

    /**
     * An event of the stream.
     *
     * @param id its id, or -1
     * @param data a JSON object
     */
    record Event(String type, long id, String data) {}

    /** Opens a stream. */
    WireReader(NeurodProcess node, String query) throws IOException {
        this.address = node.address();
        this.credentials = "Authorization: Bearer " + node.token() + "\r\n";
        this.query = query;
        connect();
    }

    private void connect() throws IOException {
        socket = new Socket();
        socket.setSoTimeout(TestTimeouts.MILLIS);
        socket.connect(address);
        String resumes = lastId < 0 ? "" : "Last-Event-ID: " + lastId + "\r\n";
        String request =
                "GET /wire"
                        + query
                        + " HTTP/1.1\r\nHost: localhost\r\n"
                        + credentials
                        + resumes
                        + "\r\n";
        OutputStream out = socket.getOutputStream();
        out.write(request.getBytes(UTF_8));
        lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        assertEquals("HTTP/1.1 200 OK", lines.readLine());
    }

    /** Drops the connection and resumes on a new one. */
    void dropAndResume() throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
        connect();
    }

    /** Returns the id of the last event. */
    long lastId() {
        return lastId;
    }

    /** Reads the next event, or fails if none arrives in time. */
    Event next() throws IOException {
        return next(System.nanoTime());
    }

    private Event next(long startNanos) throws IOException {
        String type = "";
        long id = -1;
        // The socket's timeout is not enough, because the node keeps an idle stream alive.
        while (System.nanoTime() - startNanos < TestTimeouts.WAIT.toNanos()) {
            String line = lines.readLine();
            if (line == null) {
                throw new IOException("the stream was closed");
            }
            if (line.startsWith("event: ")) {
                type = line.substring("event: ".length());
            } else if (line.startsWith("id: ")) {
                id = Long.parseLong(line.substring("id: ".length()));
            } else if (line.startsWith("data: ")) {
                lastId = id < 0 ? lastId : id;
                return new Event(type, id, line.substring("data: ".length()));
            }
        }
        return fail(
                "the expected event did not arrive on /wire"
                        + query
                        + " within "
                        + TestTimeouts.WAIT);
    }

    /** Reads until an event matches. Returns all events up to this one. */
    List<Event> until(Predicate<Event> wanted) throws IOException {
        List<Event> read = new ArrayList<>();
        long startNanos = System.nanoTime();
        while (read.size() < MAX_EVENTS) {
            Event event = next(startNanos);
            read.add(event);
            if (wanted.test(event)) {
                return read;
            }
        }
        return fail("no match in " + MAX_EVENTS + " events");
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
