package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.neurocache.edge.exchange.HeadBuffer;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.server.codec.Http1Head;
import io.neurocache.edge.server.codec.Http1Message.Request;
import java.net.InetSocketAddress;
import java.util.Objects;

/**
 * An exchange over HTTP/1.0 or 1.1.
 *
 * <p>The head is written as bytes: status line, fields and connection fields, followed by the
 * stored block as it is. Body buffers go to the socket without copying.
 */
final class Http1Exchange extends BaseExchange {
    private final Http1Connection connection;
    private final Request request;
    private boolean keepAlive;
    private boolean chunked;
    private boolean tunnel;
    private boolean endsWithConnection;
    private boolean continuePending;

    Http1Exchange(
            ServerContext serverContext,
            Http1Connection connection,
            HttpVersion protocol,
            Request request) {
        super(
                serverContext,
                connection.context().channel().eventLoop(),
                connection.share,
                ServerContext.connected(
                        connection.context().channel(),
                        ProxyProtocol.clientAddress(connection.context().channel()),
                        request.head(),
                        protocol),
                request.head(),
                request.bodyLength());
        this.connection = connection;
        this.request = request;
        this.keepAlive = request.keepAlive();
        this.continuePending = request.expectContinue();
    }

    /** Returns whether the connection may be reused after this exchange. */
    boolean keepAlive() {
        return keepAlive;
    }

    /**
     * Closes the connection after this exchange, because what follows the request cannot be parsed.
     */
    void closeAfterResponse() {
        keepAlive = false;
    }

    @Override
    public String upgrade() {
        return request.upgrade();
    }

    @Override
    public void shutdownOutput() {
        connection.shutdownOutput();
    }

    @Override
    public InetSocketAddress remoteAddress() {
        return ProxyProtocol.clientAddress(connection.context().channel());
    }

    @Override
    public Channel connection() {
        return connection.context().channel();
    }

    @Override
    public boolean isWritable() {
        return !ended() && share.isOpen() && connection.context().channel().isWritable();
    }

    /** Does nothing: TCP's window opens as the connection reads. */
    @Override
    public void consumed(int bytes) {}

    @Override
    void bodyRequested() {
        if (continuePending && !headSent()) {
            continuePending = false;
            write(HeadBuffer.start().text("HTTP/1.1 100 Continue").crlf().crlf());
        }
    }

    @Override
    void demandChanged() {
        connection.demandChanged();
    }

    @Override
    void sendInterim(ResponseHead head) {
        if (request.version11()) {
            continuePending = continuePending && head.status() != 100;
            HeadBuffer bytes = HeadBuffer.start();
            write(bytes.add(Http1Head.statusLine(head.status())).add(head.fields()).crlf());
        }
    }

    private void write(HeadBuffer bytes) {
        connection.write(bytes.toBuffer(connection.context().alloc()));
    }

    @Override
    void sendHead(ResponseHead head, ByteBuf storedFields, BodyKind kind) {
        tunnel = kind == BodyKind.TUNNEL;
        chunked = kind == BodyKind.OPEN && request.version11();
        endsWithConnection = tunnel || (kind == BodyKind.OPEN && !chunked);
        // Without a 100 response the client may or may not send the body (RFC 9110 §10.1.1), so the
        // start of the next request is unknown.
        keepAlive &= !endsWithConnection && !continuePending && !serverContext.drainAnnounced();
        HeadBuffer bytes = HeadBuffer.start();
        bytes.add(Http1Head.statusLine(head.status())).add(head.fields());
        if (chunked) {
            bytes.add("Transfer-Encoding", "chunked");
        } else if (kind == BodyKind.EMPTY) {
            bytes.add("Content-Length", "0");
        }
        if (tunnel) {
            bytes.add("Connection", "Upgrade")
                    .add(
                            "Upgrade",
                            Tokens.oneLine(
                                    Objects.requireNonNullElse(
                                            head.fields().combined("Upgrade"), upgrade())));
        } else if (!keepAlive) {
            bytes.add("Connection", "close");
        } else if (!request.version11()) {
            bytes.add("Connection", "keep-alive");
        }
        String altSvc = secure() ? serverContext.altSvc(connection.context().channel()) : null;
        if (altSvc != null) {
            bytes.add("Alt-Svc", altSvc);
        }
        write(bytes.add(storedFields).crlf());
        storedFields.release();
        if (tunnel) {
            connection.startTunnel();
        }
    }

    @Override
    void sendData(ByteBuf data, boolean last) {
        if (!chunked) {
            connection.write(data);
            return;
        }
        write(HeadBuffer.start().text(Integer.toHexString(data.readableBytes())).crlf());
        connection.write(data);
        write(HeadBuffer.start().crlf());
    }

    @Override
    void sendEnd(Fields trailers) {
        if (tunnel) {
            body.fail("the tunnel was closed");
        } else if (chunked) {
            write(HeadBuffer.start().text("0").crlf().add(trailers).crlf());
        }
    }

    @Override
    void sendAbort() {
        connection.context().flush();
        if (endsWithConnection) {
            // A regular close would look like the end of the body.
            TcpGuard.of(connection.context().pipeline()).reset();
        }
        connection.closeNow();
    }

    @Override
    void responseEnded(boolean wasComplete) {
        connection.responseEnded(wasComplete);
    }
}
