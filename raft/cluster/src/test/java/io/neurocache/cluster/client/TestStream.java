package io.neurocache.cluster.client;

import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.wire.Frames;
import io.neurocache.testing.TestTimeouts;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Sends arbitrary frames over the client's TLS socket. This class is not thread-safe. */
public final class TestStream implements AutoCloseable {

    private final Socket socket;

    private TestStream(Socket socket) {
        this.socket = socket;
    }

    /** Connects to a local port. */
    public static TestStream open(int port, PortSecurity security) throws IOException {
        Socket plain = new Socket(InetAddress.getLoopbackAddress(), port);
        plain.setSoTimeout(TestTimeouts.MILLIS);
        return new TestStream(
                Objects.requireNonNull(security.tls()).clientSocket(plain, "127.0.0.1"));
    }

    /** Sends text as a frame. */
    public void send(String text) throws IOException {
        byte[] payload = text.getBytes(StandardCharsets.UTF_8);
        ByteBuffer out = ByteBuffer.allocate(4 + payload.length).putInt(payload.length);
        socket.getOutputStream().write(out.put(payload).array());
    }

    /** Waits for input; returns whether the server has closed the connection instead. */
    public boolean isAtEnd() throws IOException {
        return socket.getInputStream().read() < 0;
    }

    /** Sends text as a frame; returns the next frame. */
    public String ask(String text) throws IOException {
        send(text);
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return new String(in.readNBytes(Frames.checked(in.readInt())), StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
