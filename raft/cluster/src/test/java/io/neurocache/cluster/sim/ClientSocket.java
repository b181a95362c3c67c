package io.neurocache.cluster.sim;

import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.Frames;
import io.neurocache.raft.wire.WireException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A client's connection to a simulated server, in frames. Single-threaded. */
final class ClientSocket implements Network.Socket {
    private final World world;
    private final Listener listener;
    private final ByteSink unsent = new ByteSink();
    private @Nullable Wire out;
    private @Nullable Wire in;
    private byte[] unread = {};
    private boolean isClosed;

    /** Receives what the server sends. */
    interface Listener {
        /** Called with each reply. */
        void replied(ReplyFrame reply);

        /** Called once if the connection fails. */
        void lost();
    }

    ClientSocket(Network network, int server, Listener listener) {
        this.world = network.world();
        this.listener = listener;
        network.connect(Network.CLIENTS, server, this, _ -> reset());
    }

    void send(Request request) {
        unsent.frame(request::write);
        flush();
    }

    /** Sends a request as JSON, which may be invalid. */
    void send(String json) {
        byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
        unsent.frame(out -> out.write(bytes, 0, bytes.length));
        flush();
    }

    private void flush() {
        if (out != null && unsent.length() > 0) {
            out.send(Arrays.copyOf(unsent.array(), unsent.length()));
            unsent.reset();
        }
    }

    /** Closes the connection without notifying the listener. */
    void close() {
        if (!isClosed) {
            isClosed = true;
            if (out != null) {
                out.finish();
            }
        }
    }

    @Override
    public boolean isOpen() {
        return !isClosed;
    }

    @Override
    public void connected(Wire outgoing, Wire incoming) {
        out = outgoing;
        in = incoming;
        flush();
    }

    @Override
    public boolean received(byte[] bytes) {
        if (isClosed) {
            return false;
        }
        if (in != null) {
            in.consumed(bytes.length);
        }
        byte[] all = Arrays.copyOf(unread, unread.length + bytes.length);
        System.arraycopy(bytes, 0, all, unread.length, bytes.length);
        int at = 0;
        try {
            int length = Frames.payloadLength(all, at, all.length - at, Frames.MAX_BYTES);
            while (length != Frames.INCOMPLETE && all.length - at - Frames.LENGTH_BYTES >= length) {
                at += Frames.LENGTH_BYTES;
                ReplyFrame reply = ReplyFrame.read(all, at, length);
                at += length;
                if (!isClosed) {
                    listener.replied(reply);
                }
                length = Frames.payloadLength(all, at, all.length - at, Frames.MAX_BYTES);
            }
        } catch (WireException e) {
            world.violated("ValidReplies", "a client cannot read a reply: " + e.getMessage());
        }
        unread = Arrays.copyOfRange(all, at, all.length);
        return true;
    }

    @Override
    public void finished() {
        reset();
    }

    @Override
    public void reset() {
        if (!isClosed) {
            close();
            listener.lost();
        }
    }

    @Override
    public void drained() {
        // A client's requests always fit into the window.
    }
}
