package io.neurocache.cluster.server;

import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.Frames;
import io.neurocache.testing.TestTimeouts;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A blocking client on an unencrypted socket. This class is not thread-safe. */
final class Client implements AutoCloseable {

    private final Socket socket;
    private final DataInputStream in;
    private final ByteSink sink = new ByteSink();
    private long lastId;

    Client(int port) throws IOException {
        socket = new Socket();
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 5000);
        socket.setSoTimeout(TestTimeouts.MILLIS);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    /** Returns an id that this client has not used. */
    long nextId() {
        return ++lastId;
    }

    Reply put(String key, String value) throws IOException {
        return put(key, value, WriteId.NONE);
    }

    Reply put(String key, String value, WriteId writeId) throws IOException {
        return call(
                new KvRequest.Put(nextId(), ByteString.utf8(key), ByteString.utf8(value), writeId));
    }

    Reply get(String key) throws IOException {
        return get(key, Consistency.LINEARIZABLE);
    }

    Reply get(String key, Consistency read) throws IOException {
        return call(new KvRequest.Get(nextId(), ByteString.utf8(key), read));
    }

    Reply call(Request request) throws IOException {
        send(request);
        return receive();
    }

    void send(Request request) throws IOException {
        sink.reset();
        sink.frame(request::write);
        socket.getOutputStream().write(sink.array(), 0, sink.length());
    }

    void sendRaw(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    /** Returns text as a frame, in UTF-8. */
    static byte[] frame(String payload) {
        byte[] bytes = payload.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(4 + bytes.length).putInt(bytes.length).put(bytes).array();
    }

    /** Sends text as a frame. */
    void sendFrame(String text) throws IOException {
        sink.reset();
        sink.frame(out -> out.ascii(text));
        socket.getOutputStream().write(sink.array(), 0, sink.length());
    }

    /** Returns the next reply as text. */
    String receiveText() throws IOException {
        byte[] bytes = in.readNBytes(Frames.checked(in.readInt()));
        return new String(bytes, StandardCharsets.UTF_8);
    }

    Reply receive() throws IOException {
        return receiveFrame().reply();
    }

    ReplyFrame receiveFrame() throws IOException {
        byte[] bytes = in.readNBytes(Frames.checked(in.readInt()));
        return ReplyFrame.read(bytes, 0, bytes.length);
    }

    /** Closes the output; replies still arrive. */
    void closeOutput() throws IOException {
        socket.shutdownOutput();
    }

    /** Returns whether the server has closed the connection and all its output has been read. */
    boolean isAtEnd() throws IOException {
        return in.read() == -1;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
