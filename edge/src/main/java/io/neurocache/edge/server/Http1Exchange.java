package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.PeerFraming;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.model.exchange.HeadBuffer;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.server.codec.Http1Decoder.Request;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An exchange (one request and its response) on an HTTP/1.0 or HTTP/1.1 connection.
 *
 * <p>The response's header section is encoded directly into bytes. The status line, the handler's
 * headers and the connection headers come first, followed by an unmodified copy of the headers
 * stored in the cache. Body buffers are passed to the socket without copying.
 */
final class Http1Exchange extends BaseExchange {
    private static final String[] STATUS_LINES =
            IntStream.range(0, 600).mapToObj(Http1Exchange::statusLine).toArray(String[]::new);

    private final Http1Connection connection;
    private final String upgrade;
    private boolean keepAlive;
    private boolean chunked;
    private boolean tunnel;
    private boolean endsWithConnection;

    Http1Exchange(ClientConnection client, Http1Connection connection, Request request) {
        super(client, client.share(), request.version(), request.head(), request.bodyLength());
        this.connection = connection;
        this.upgrade = request.upgrade();
        this.keepAlive = request.keepAlive();
    }

    /** Starts a response's header section with the status line for the given code. */
    static HeadBuffer head(int status) {
        String line = status < STATUS_LINES.length ? STATUS_LINES[status] : statusLine(status);
        return HeadBuffer.start().text(line);
    }

    private static String statusLine(int status) {
        String reason = status < 600 ? HttpResponseStatus.valueOf(status).reasonPhrase() : "";
        return "HTTP/1.1 " + status + " " + reason + "\r\n";
    }

    /** Returns whether the connection may be reused after this exchange. */
    boolean keepAlive() {
        return keepAlive;
    }

    /**
     * Marks the connection to be closed after this exchange, because any further input cannot be
     * parsed.
     */
    void closeAfterResponse() {
        keepAlive = false;
    }

    @Override
    public String upgrade() {
        return upgrade;
    }

    @Override
    public void shutdownOutput() {
        connection.shutdownOutput();
    }

    @Override
    public boolean isWritable() {
        return !ended() && share.isOpen() && connection().isWritable();
    }

    /**
     * Does nothing, because the TCP receive window opens automatically as the connection is read.
     */
    @Override
    public void consumed(int bytes) {}

    @Override
    void demandChanged() {
        connection.demandChanged();
    }

    @Override
    void sendInterim(ResponseHead head) {
        if (protocol() == HttpVersion.HTTP_1_1) {
            write(head(head.status()).add(head.fields()).crlf());
        }
    }

    private void write(HeadBuffer bytes) {
        connection.write(bytes.toBuffer(connection().alloc()));
    }

    @Override
    void sendHead(ResponseHead head, ByteBuf storedFields, BodyKind kind) {
        tunnel = kind == BodyKind.TUNNEL;
        chunked = needsChunks(head, kind) && protocol() == HttpVersion.HTTP_1_1;
        endsWithConnection = tunnel || (kind == BodyKind.OPEN && !chunked);
        // If the client expected a 100 response and did not get one, it may or may not send the
        // body (RFC 9110 §10.1.1). Disable keep-alive in that case, because the start of the next
        // request is unknown.
        keepAlive &= !endsWithConnection && !continuePending && !client.server().drainAnnounced;
        HeadBuffer bytes = framedHead(head, kind);
        if (tunnel) {
            String chosen = Objects.requireNonNullElse(head.fields().combined("Upgrade"), upgrade);
            bytes.add("Connection", "Upgrade").add("Upgrade", Tokens.oneLine(chosen));
        } else if (!keepAlive) {
            bytes.add("Connection", "close");
        } else if (protocol() == HttpVersion.HTTP_1_0) {
            bytes.add("Connection", "keep-alive");
        }
        String altSvc = altSvc();
        if (altSvc != null) {
            bytes.add("Alt-Svc", altSvc);
        }
        write(bytes.add(storedFields).crlf());
        storedFields.release();
        if (tunnel) {
            connection.startTunnel();
        }
    }

    /** Returns whether the body has no known length, or is followed by a checksum for a peer. */
    private boolean needsChunks(ResponseHead head, BodyKind kind) {
        return kind == BodyKind.OPEN
                || (source() == Outcome.TO_PEER
                        && kind == BodyKind.LENGTH
                        && !hasEmptyBody()
                        && head.fields().contains("Trailer"));
    }

    /** Encodes the status line, the handler's headers and the headers that frame the body. */
    private HeadBuffer framedHead(ResponseHead head, BodyKind kind) {
        HeadBuffer bytes = head(head.status());
        if (chunked && kind == BodyKind.LENGTH) {
            bytes.add(PeerFraming.forChunks(head.fields())).add("Connection", PeerFraming.LENGTH);
        } else {
            bytes.add(head.fields());
        }
        if (chunked) {
            bytes.add("Transfer-Encoding", "chunked");
        } else if (kind == BodyKind.EMPTY) {
            bytes.add("Content-Length", "0");
        }
        return bytes;
    }

    /**
     * Returns the advertisement for HTTP/3, if any. A peer gets none, because it would pass the
     * header on to its own clients.
     */
    private @Nullable String altSvc() {
        return secure() && source() != Outcome.TO_PEER
                ? client.server().altSvc(connection())
                : null;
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
        connection().flush();
        if (endsWithConnection) {
            // Reset the connection, because a normal close would make the body look complete.
            TcpGuard.of(connection().pipeline()).reset(abortCause());
        }
        connection.closeNow();
    }

    @Override
    void responseEnded(boolean wasComplete) {
        connection.responseEnded(wasComplete);
    }
}
