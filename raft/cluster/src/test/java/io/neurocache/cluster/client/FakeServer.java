package io.neurocache.cluster.client;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.RequestReader;
import io.neurocache.raft.wire.ByteSink;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** A server on a loopback socket with scripted replies. This class is thread-safe. */
public final class FakeServer implements AutoCloseable {
    private final ServerSocket listening;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final Function<Request, Optional<Reply>> handler;

    /**
     * Starts a server that sends the handler's replies. An empty result closes the connection
     * instead.
     */
    public FakeServer(Function<Request, Optional<Reply>> handler) throws IOException {
        this.handler = handler;
        listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(this::accept);
    }

    /** Returns the server's address. */
    public Endpoint endpoint() {
        return new Endpoint("127.0.0.1", listening.getLocalPort());
    }

    /** Returns the requests so far. */
    public List<Request> requests() {
        return List.copyOf(requests);
    }

    private void accept() {
        while (!listening.isClosed()) {
            try {
                Socket socket = listening.accept();
                sockets.add(socket);
                Thread.ofVirtual().start(() -> serve(socket));
            } catch (IOException _) {
                return; // Closed at the end of the test.
            }
        }
    }

    private void serve(Socket socket) {
        RequestReader reader = new RequestReader();
        try (socket) {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            while (true) {
                byte[] payload = in.readNBytes(in.readInt());
                Request request = reader.read(payload, 0, payload.length);
                requests.add(request);
                Optional<Reply> reply = handler.apply(request);
                if (reply.isEmpty()) {
                    return;
                }
                ByteSink sink =
                        new ByteSink().frame(new ReplyFrame(request.id(), reply.get())::write);
                socket.getOutputStream().write(sink.array(), 0, sink.length());
            }
        } catch (IOException _) {
            // The client closed the connection.
        }
    }

    @Override
    public void close() throws IOException {
        listening.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
