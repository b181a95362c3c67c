package io.neurocache.cluster.client;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.raft.auth.AuthException;
import io.neurocache.raft.auth.ClusterTls;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.Frames;
import io.neurocache.raft.wire.WireException;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/**
 * A blocking connection to a server's Raft port. The connection carries one request at a time.
 *
 * <p>Writes to a blocking socket cannot time out, so a timer enforces deadlines by closing the
 * channel. Name resolution is the only step that has no deadline.
 */
final class Connection implements AutoCloseable {
    /**
     * The text that appears in the exception message when the peer does not use TLS. The JDK has no
     * dedicated exception type for this case.
     */
    private static final String NOT_TLS = "unrecognized SSL message";

    private static final ScheduledThreadPoolExecutor TIMER =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofPlatform().daemon().name("raft-client-timer").factory());

    static {
        TIMER.setRemoveOnCancelPolicy(true);
    }

    /**
     * The underlying channel. Unlike a plain socket, a channel is closed when the thread that uses
     * it is interrupted.
     */
    private final SocketChannel channel;

    private Socket socket;

    private Connection(SocketChannel channel) {
        this.channel = channel;
        this.socket = channel.socket();
    }

    /** A blocking I/O operation that has to finish before a deadline. */
    private interface Operation<T> {
        T run() throws IOException;
    }

    /**
     * Connects to a server and performs the TLS handshake if TLS is configured.
     *
     * @param deadlineNanos the deadline, as a {@link System#nanoTime} value
     * @throws AuthException if authentication fails
     * @throws IOException if connecting fails or times out, in which case no request has been sent
     */
    static Connection open(Endpoint endpoint, PortSecurity security, long deadlineNanos)
            throws IOException {
        InetSocketAddress address = new InetSocketAddress(endpoint.host(), endpoint.port());
        if (address.isUnresolved()) {
            throw new UnknownHostException("unknown host " + endpoint.host());
        }
        Connection connection = new Connection(SocketChannel.open());
        try {
            return connection.until(
                    deadlineNanos, () -> connection.connect(address, endpoint.host(), security));
        } catch (IOException e) {
            connection.close();
            throw e;
        }
    }

    private Connection connect(InetSocketAddress address, String host, PortSecurity security)
            throws IOException {
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true).connect(address);
        ClusterTls tls = security.tls();
        if (tls != null) {
            startTls(tls.clientSocket(socket, host));
        }
        return this;
    }

    /**
     * Performs the TLS handshake. The server may still reject the client's certificate after this
     * method returns (RFC 8446 §4.4.2.4).
     */
    private void startTls(SSLSocket secure) throws IOException {
        socket = secure;
        try {
            secure.startHandshake();
        } catch (SSLException e) {
            if (e.getCause() instanceof IOException lost && !(lost instanceof SSLException)) {
                throw lost;
            }
            Optional<String> reason = ClusterTls.distrust(e);
            if (reason.isEmpty() && !String.valueOf(e.getMessage()).contains(NOT_TLS)) {
                // Report an ordinary I/O error so that the caller can retry. The server may simply
                // be shutting down, or it may have timed out a slow handshake.
                throw new IOException("TLS handshake failed: " + e.getMessage(), e);
            }
            throw new AuthException(reason.orElse("the server does not use TLS"), e);
        }
    }

    byte[] exchange(byte[] payload, long deadlineNanos) throws IOException {
        return until(deadlineNanos, () -> exchange(sink -> sink.write(payload, 0, payload.length)));
    }

    /**
     * Sends a request and waits for the reply. After an exception, the connection is unusable.
     *
     * @throws SocketTimeoutException if there is no reply before the deadline
     * @throws WireException if the reply is invalid
     * @throws IOException if the connection fails
     */
    Reply exchange(Request request, long deadlineNanos) throws IOException {
        byte[] payload = until(deadlineNanos, () -> exchange(request::write));
        ReplyFrame frame = ReplyFrame.read(payload, 0, payload.length);
        if (frame.id() != request.id() && frame.id() != WireException.NO_ID) {
            throw WireException.framingLost(
                    ErrorCode.INTERNAL, "the node replied with the ID of a different request");
        }
        return frame.reply();
    }

    private byte[] exchange(Consumer<ByteSink> payload) throws IOException {
        ByteSink sink = new ByteSink().frame(payload);
        socket.getOutputStream().write(sink.array(), 0, sink.length());
        return read(Frames.checked(ByteBuffer.wrap(read(Frames.LENGTH_BYTES)).getInt()));
    }

    /**
     * Reads exactly {@code length} bytes. Memory is allocated as the bytes arrive, so that a length
     * prefix alone cannot cause a 16 MiB allocation.
     */
    private byte[] read(int length) throws IOException {
        byte[] bytes = socket.getInputStream().readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("the node closed the connection");
        }
        return bytes;
    }

    private <T> T until(long deadlineNanos, Operation<T> operation) throws IOException {
        Future<?> timer =
                TIMER.schedule(
                        () -> {
                            close();
                            return true;
                        },
                        deadlineNanos - System.nanoTime(),
                        TimeUnit.NANOSECONDS);
        try {
            return operation.run();
        } catch (IOException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw new ClosedByInterruptException();
            }
            throw deadlineNanos - System.nanoTime() <= 0
                    ? new SocketTimeoutException("timed out waiting for a reply")
                    : e;
        } finally {
            timer.cancel(false);
            if (deadlineNanos - System.nanoTime() <= 0) {
                // Close the channel now, because the timer might otherwise close it during the next
                // request.
                close();
            }
        }
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
