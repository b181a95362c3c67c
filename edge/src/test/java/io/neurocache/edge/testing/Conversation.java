package io.neurocache.edge.testing;

import io.neurocache.testing.TestTimeouts;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One connection of a {@link FakeOrigin}, as its script sees it. Confined to one thread. */
public final class Conversation {
    /**
     * A request as it was received. It is immutable except for the body array.
     *
     * @param line the request line
     * @param fields the field lines, each as {@code Name: value}
     * @param body the body, with any chunked encoding removed
     * @param trailers the field lines after the last chunk
     */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    public record Request(String line, List<String> fields, byte[] body, List<String> trailers) {
        /** The first word of the request line. */
        public String method() {
            return line.substring(0, line.indexOf(' '));
        }

        /** Returns the request target. */
        public String target() {
            return line.substring(line.indexOf(' ') + 1, line.lastIndexOf(' '));
        }

        /** The value of the first field with this name, or null. */
        public @Nullable String field(String name) {
            String prefix = name + ": ";
            for (String field : fields) {
                if (field.regionMatches(true, 0, prefix, 0, prefix.length())) {
                    return field.substring(prefix.length());
                }
            }
            return null;
        }

        /** The body as ISO-8859-1. */
        public String text() {
            return new String(body, StandardCharsets.ISO_8859_1);
        }
    }

    /** Responds to a request. */
    @FunctionalInterface
    public interface Answer {
        /** Sends the response. Another request may follow when this returns. */
        void to(Request request, Conversation with) throws IOException, InterruptedException;
    }

    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;
    private final Consumer<Request> journal;

    /** The trailers of the most recently read body. */
    private final List<String> trailers = new ArrayList<>();

    Conversation(Socket socket, Consumer<Request> journal) throws IOException {
        this.socket = socket;
        this.in = new BufferedInputStream(socket.getInputStream(), 64 * 1024);
        this.out = socket.getOutputStream();
        this.journal = journal;
    }

    /** Reads the next request with its body, or returns null at the end of the connection. */
    public @Nullable Request next() throws IOException {
        Request head = nextHead();
        if (head == null) {
            return null;
        }
        byte[] body = readBody(head);
        Request request = new Request(head.line(), head.fields(), body, List.copyOf(trailers));
        journal.accept(request);
        return request;
    }

    /**
     * Reads the head of the next request but not its body, or returns null at the end. The request
     * is not recorded.
     */
    public @Nullable Request nextHead() throws IOException {
        String line = readLine();
        if (line == null) {
            return null;
        }
        List<String> fields = new ArrayList<>();
        for (String field = readLine(); field == null || !field.isEmpty(); field = readLine()) {
            if (field == null) {
                throw new EOFException("the end of the connection within a head");
            }
            fields.add(field);
        }
        return new Request(line, List.copyOf(fields), new byte[0], List.of());
    }

    /** Reads available bytes. Returns their number, or -1 at the end of the connection. */
    public int read(byte[] into) throws IOException {
        return in.read(into);
    }

    /** Sends text as ISO-8859-1. */
    public void send(String latin1) throws IOException {
        send(latin1.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Sends bytes. */
    public void send(byte[] bytes) throws IOException {
        out.write(bytes);
        out.flush();
    }

    /** Waits until the other end closes, and drops what it sends until then. */
    public void awaitEnd() throws IOException {
        byte[] dropped = new byte[64 * 1024];
        while (in.read(dropped) >= 0) {
            // Discard the data until the connection closes.
        }
    }

    /** Waits until the test opens a latch. */
    public void await(CountDownLatch latch) throws InterruptedException {
        boolean isOpen =
                socket instanceof MemoryChannel.FarEnd inMemory
                        ? inMemory.time().until(() -> latch.getCount() == 0, latch::toString)
                        : latch.await(TestTimeouts.SECONDS, TimeUnit.SECONDS);
        if (!isOpen) {
            throw new AssertionError("the test did not release the origin");
        }
    }

    /** Waits for the given duration. This works only in virtual time. */
    public void pause(Duration duration) {
        ((MemoryChannel.FarEnd) socket).time().pass(duration);
    }

    /** Resets the TCP connection. */
    public void reset() throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    /** Returns the socket. */
    public Socket socket() {
        return socket;
    }

    /** Reads the body that follows a head, to its end. */
    public byte[] readBody(Request head) throws IOException {
        trailers.clear();
        if ("chunked".equalsIgnoreCase(head.field("Transfer-Encoding"))) {
            return readChunks();
        }
        String length = head.field("Content-Length");
        return length == null ? new byte[0] : readExactly(Integer.parseInt(length));
    }

    private byte[] readChunks() throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (int size = chunkSize(); size > 0; size = chunkSize()) {
            body.write(readExactly(size));
            readLine();
        }
        String trailer = readLine();
        while (trailer != null && !trailer.isEmpty()) {
            trailers.add(trailer);
            trailer = readLine();
        }
        return body.toByteArray();
    }

    private int chunkSize() throws IOException {
        String line = readLine();
        if (line == null) {
            throw new EOFException("the end of the connection within a body");
        }
        return Integer.parseInt(line, 16);
    }

    private byte[] readExactly(int count) throws IOException {
        byte[] bytes = in.readNBytes(count);
        if (bytes.length < count) {
            throw new EOFException("the end of the connection within a body");
        }
        return bytes;
    }

    /**
     * Reads a line and strips its CRLF. Returns null if the connection closes before the line
     * starts.
     */
    private @Nullable String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c != '\n'; c = in.read()) {
            if (c < 0) {
                if (line.isEmpty()) {
                    return null;
                }
                throw new EOFException("the end of the connection within a line");
            }
            line.append((char) c);
        }
        if (line.isEmpty() || line.charAt(line.length() - 1) != '\r') {
            throw new IOException("a line that does not end with CR LF: " + line);
        }
        line.setLength(line.length() - 1);
        return line.toString();
    }
}
