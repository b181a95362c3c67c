package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpDate;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.server.DeadlineSweeper.DeadlineCheck;
import io.neurocache.edge.server.codec.StreamHead;
import io.neurocache.edge.server.limits.MemoryBudget;
import io.neurocache.edge.server.limits.MemoryBudget.Share;
import io.neurocache.edge.server.limits.RejectReason;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the frames of one HTTP/2 or HTTP/3 stream into an exchange and its request body. */
final class StreamInput extends DeadlineCheck {
    private static final Logger LOG = LoggerFactory.getLogger(StreamInput.class);

    /** No client expects a response sooner. */
    private static final long MIN_WAIT_NANOS = 50_000_000;

    /** The objects of a stream. */
    private static final int STREAM_BYTES = 2 << 10;

    /**
     * What the streams of a connection have in common.
     *
     * @param share of the connection itself
     * @param waste limits requests that are cancelled at once, and frames without a request
     */
    record Connection(
            ServerContext serverContext,
            Channel channel,
            HttpVersion protocol,
            InetSocketAddress remoteAddress,
            boolean isSecure,
            Share share,
            FrequencyLimit waste) {}

    final Share share;
    private final Connection connection;
    private final ServerContext serverContext;
    private final StreamOutput output;
    private final long startNanos = System.nanoTime();

    private @Nullable StreamExchange exchange;
    private StreamHead.Result.@Nullable Valid waiting;

    /** What is known of a request that is rejected before its exchange begins. */
    private RequestHead received = ServerContext.UNKNOWN_REQUEST;

    private boolean headSeen;
    private boolean inputEnded;
    private boolean done;

    StreamInput(Connection connection, StreamOutput output) {
        this.connection = connection;
        this.serverContext = connection.serverContext();
        this.output = output;
        this.share = connection.share().openStream(this::evict);
    }

    void opened() {
        serverContext.sweeper(connection.channel().eventLoop()).add(this);
        share.charge(STREAM_BYTES);
    }

    /** Handles a header section: the head, then at most one trailer section. */
    void headers(Iterable<Map.Entry<CharSequence, CharSequence>> section) {
        if (done) {
            return;
        }
        if (headSeen) {
            trailers(section);
            return;
        }
        headSeen = true;
        StreamHead.Result result =
                StreamHead.read(
                        section,
                        connection.protocol(),
                        connection.isSecure(),
                        serverContext.limits);
        share.charge(MemoryBudget.bytesOf(result.head()));
        // A few bytes can become a large head, so one read can make many shares lose.
        share.evictLosers();
        if (done || output.isClosed()) {
            return;
        }
        switch (result) {
            case StreamHead.Result.Valid valid -> waiting = valid;
            case StreamHead.Result.Rejected rejected -> {
                received = rejected.head();
                reject(rejected.status(), rejected.reason());
            }
            case StreamHead.Result.Malformed malformed -> {
                received = malformed.head();
                malformed();
            }
        }
    }

    /**
     * Called when the head has been read.
     *
     * <p>A GET or HEAD of unknown length waits for its end or its first byte. HTTP/3 clients often
     * send the end in a separate packet, and the cache may only respond to a request without a
     * body.
     *
     * @param endOfInput whether the client will send nothing more
     */
    void headRead(boolean endOfInput) {
        StreamHead.Result.Valid valid = waiting;
        boolean waits =
                valid != null
                        && !endOfInput
                        && valid.head().isRead()
                        && valid.length() < 0
                        && !valid.head().fields().contains("expect");
        if (!waits) {
            dispatch(endOfInput);
        }
    }

    /** Passes the request to the handler, now that it is known whether it may have a body. */
    private void dispatch(boolean bodyless) {
        StreamHead.Result.Valid valid = waiting;
        if (valid == null) {
            return;
        }
        waiting = null;
        if (bodyless && valid.length() > 0) {
            received = valid.head();
            malformed();
            return;
        }
        serverContext.counters.request(connection.protocol());
        StreamExchange started =
                new StreamExchange(
                        connection, output, share, valid.head(), bodyless ? 0 : valid.length());
        exchange = started;
        if (!started.visitor().address().equals(connection.remoteAddress().getAddress())) {
            // The connections of a proxy or peer serve many visitors, and do not add up.
            connection.share().moveTo(connection.channel());
        }
        serverContext.handler.handle(started);
    }

    /** Handles part of the body; takes ownership. */
    void data(ByteBuf data) {
        if (!data.isReadable()) {
            data.release();
            return;
        }
        dispatch(false);
        StreamExchange current = exchange;
        if (current == null || done) {
            data.release();
            return;
        }
        long announced = current.requestBodyLength();
        current.body.data(data);
        if (announced >= 0 && current.body.receivedBytes() > announced) {
            malformed();
        } else if (current.isBodyUnwanted()) {
            done = true;
            output.reset(StreamOutput.End.UNWANTED);
        }
    }

    /** The client will send nothing more. */
    void ended() {
        inputEnded = true;
        if (done) {
            return;
        }
        dispatch(true);
        StreamExchange current = exchange;
        if (current == null) {
            if (!headSeen) {
                malformed();
            }
        } else if (current.requestBodyLength() > current.body.receivedBytes()) {
            malformed();
        } else {
            current.body.end(Fields.EMPTY);
        }
    }

    void writable() {
        if (exchange != null) {
            exchange.writable();
        }
    }

    /** The stream was closed. */
    void closed() {
        done = true;
        waiting = null;
        serverContext.sweeper(connection.channel().eventLoop()).remove(this);
        share.close();
        if (exchange != null) {
            exchange.transportClosed("the client disconnected");
            if (exchange.isComplete()) {
                connection.waste().credit();
            }
            exchange = null;
        }
    }

    /**
     * The stream was closed, possibly by the client. That wastes work if it did not even wait for a
     * response, as in a rapid reset attack (CVE-2023-44487). A map that cancels its tiles did wait.
     */
    void cancelled() {
        boolean isWasted =
                share.isOpen()
                        && !(exchange != null && exchange.isComplete())
                        && System.nanoTime() - startNanos < MIN_WAIT_NANOS;
        closed();
        if (isWasted) {
            connection.waste().count(System.nanoTime());
        }
    }

    /** Returns whether the client has ended its side of the stream. */
    boolean isInputEnded() {
        return inputEnded;
    }

    private void evict() {
        if (!output.isClosed()) {
            end(StreamOutput.End.CANCELLED, 503, "the server is short of memory");
        }
        closed();
    }

    /** The codec rejects the request and resets the stream itself. */
    void rejected() {
        serverContext.counters.countRejection(RejectReason.MALFORMED);
        done = true;
        closeExchange(400, "the request is malformed");
    }

    /** Handles an exception from the handler. */
    void failed(Throwable cause) {
        LOG.error("request handling failed", cause);
        if (exchange != null && !exchange.headSent()) {
            reject(500, "internal server error");
        } else {
            output.reset(StreamOutput.End.ABORTED);
        }
    }

    /** Resets the stream of a malformed request (RFC 9113 §8.1.1). */
    void malformed() {
        serverContext.counters.countRejection(RejectReason.MALFORMED);
        end(StreamOutput.End.MALFORMED, 400, "the request is malformed");
    }

    private void end(StreamOutput.End why, int status, String reason) {
        done = true;
        output.reset(why);
        closeExchange(status, reason);
    }

    /** Ends the exchange, or records a request that has none, with the status of its rejection. */
    private void closeExchange(int status, String reason) {
        if (exchange != null) {
            exchange.rejected(status, reason);
        } else {
            serverContext.recordRejection(
                    received,
                    connection.protocol(),
                    connection.remoteAddress(),
                    status,
                    System.nanoTime() - startNanos);
            received = ServerContext.UNKNOWN_REQUEST;
        }
    }

    private void trailers(Iterable<Map.Entry<CharSequence, CharSequence>> section) {
        dispatch(false);
        Fields fields = StreamHead.trailers(section);
        if (fields == null) {
            malformed();
        } else if (exchange != null) {
            StreamExchange current = exchange;
            if (current.requestBodyLength() > current.body.receivedBytes()) {
                malformed();
            } else {
                current.body.end(fields);
            }
        }
    }

    private void rejectBody(int status, String reason) {
        StreamExchange current = exchange;
        if (current == null) {
            return;
        }
        current.body.fail(reason);
        if (current.ended()) {
            serverContext.counters.countRejection(RejectReason.of(status));
            done = true;
            output.reset(StreamOutput.End.UNWANTED);
        } else if (!current.headSent()) {
            reject(status, reason);
        }
    }

    /** Sends an error response in place of the handler. */
    private void reject(int status, String reason) {
        if (status != 500) {
            serverContext.counters.countRejection(RejectReason.of(status));
        }
        done = true;
        byte[] text = (reason + "\n").getBytes(StandardCharsets.ISO_8859_1);
        Fields fields =
                Fields.of(
                        "date", HttpDate.format(System.currentTimeMillis()),
                        "content-type", "text/plain",
                        "content-length", Integer.toString(text.length));
        var _ = output.head(status, fields, Unpooled.EMPTY_BUFFER, false);
        ChannelFuture written = output.data(Unpooled.wrappedBuffer(text), true);
        output.flushLater();
        closeExchange(status, reason);
        if (!inputEnded) {
            var _ = written.addListener(_ -> output.reset(StreamOutput.End.UNWANTED));
        }
    }

    @Override
    void check(long nowNanos) {
        StreamExchange current = exchange;
        if (output.isClosed()) {
            // Netty does not close a channel with unread frames when its stream is closed.
            output.close();
        } else if (current == null) {
            if (nowNanos - startNanos > serverContext.timeouts.header().toNanos()) {
                serverContext.counters.countRejection(RejectReason.TOO_SLOW);
                end(StreamOutput.End.CANCELLED, 408, "the request head took too long");
            }
        } else if (current.isCanceled(nowNanos)) {
            output.reset(StreamOutput.End.CANCELLED);
        } else if (current.stalled(nowNanos)) {
            serverContext.counters.countRejection(RejectReason.TOO_SLOW);
            end(StreamOutput.End.CANCELLED, 408, "the client stopped reading");
        } else if (current.body.tooSlow(nowNanos)) {
            rejectBody(408, "the request body is too slow");
        } else if (current.isSilent(nowNanos)) {
            timeOut(current);
        } else {
            current.chargeUnread(nowNanos);
            current.probe(nowNanos);
        }
    }

    private void timeOut(StreamExchange current) {
        if (current.headSent()) {
            serverContext.counters.countRejection(RejectReason.TOO_SLOW);
            end(StreamOutput.End.CANCELLED, 504, "the request took too long");
        } else {
            reject(504, "the request took too long");
        }
    }
}
