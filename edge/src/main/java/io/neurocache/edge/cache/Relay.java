package io.neurocache.edge.cache;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes a request and its response between client and origin and stores nothing. Each side is read
 * only as fast as the other one accepts the bytes, so it needs no more than the socket buffers.
 *
 * <p>The call starts only when the request body is complete or has reached {@link
 * #MAX_EARLY_BYTES}, so that a slow client with a small body occupies neither a connection nor a
 * worker of the origin.
 *
 * <p>Confined to the event loop of the exchange, which is also that of the call.
 */
final class Relay implements OriginListener {
    private static final int MAX_EARLY_BYTES = 128 << 10;

    /** What the call buffers in one direction before it pauses: a window, or queued writes. */
    private static final int CALL_BUFFER_BYTES = 64 << 10;

    /** The callbacks of a relay. */
    interface Guide {
        /** Returns the head to send to the client for a head from the origin with an address. */
        ResponseHead toClient(ResponseHead fromOrigin, String upstream);

        /** Sends an error to the client because the origin sent no response. */
        void failed(OriginFailure failure);
    }

    private final Exchange exchange;
    private final Guide guide;
    private @Nullable OriginCall call;
    private Runnable giveUp = () -> {};
    private boolean responded;
    private boolean ended;
    private int heldBytes;

    Relay(Exchange exchange, Guide guide) {
        this.exchange = exchange;
        this.guide = guide;
    }

    /**
     * Sends the request with the client's body.
     *
     * @param send starts a call that announces the length of that body
     */
    void start(Supplier<OriginCall> send) {
        if (exchange.requestBodyLength() == 0) {
            connect(send.get());
            return;
        }
        // The messages of a gRPC call may wait for responses.
        exchange.receiveBody(
                exchange.request().isGrpc()
                        ? new Upload(connect(send.get()))
                        : new EarlyBody(send));
    }

    private OriginCall connect(OriginCall newCall) {
        startBodyless(newCall, newCall::cancel);
        return newCall;
    }

    /** Charges the client for buffers of this size in all. If that fails, the exchange ends. */
    private void hold(int bytes) {
        if (bytes > heldBytes) {
            ended |= !exchange.hold(bytes - heldBytes);
            heldBytes = bytes;
        }
    }

    /**
     * Connects the relay to a call that has no request body, whatever the client sends.
     *
     * @param unwanted ends the call after the client has disconnected or needs no more of it
     */
    void startBodyless(OriginCall newCall, Runnable unwanted) {
        call = newCall;
        giveUp = unwanted;
        newCall.waitForClient();
        exchange.setListener(new Client());
        exchange.holdOriginConnection();
    }

    @Override
    public void interim(ResponseHead head) {
        exchange.interim(head);
    }

    @Override
    public void head(ResponseHead head, long bodyLength) {
        responded = true;
        boolean bodyFollows =
                bodyLength != 0
                        && !exchange.request().method().equals("HEAD")
                        && head.status() != 204
                        && head.status() != 304;
        ended = !bodyFollows;
        exchange.respond(
                guide.toClient(head, call == null ? "" : call.upstream()),
                Unpooled.EMPTY_BUFFER,
                bodyFollows);
        if (ended && bodyLength != 0) {
            // The upstream request for a HEAD was a GET, whose body is not needed.
            giveUp.run();
        } else if (head.status() == 101 && call != null) {
            exchange.receiveBody(new Upload(call));
        }
    }

    @Override
    public void data(ByteBuf data) {
        if (ended) {
            data.release();
            return;
        }
        exchange.writeBody(data);
        if (!ended && !exchange.isWritable() && call != null) {
            hold(CALL_BUFFER_BYTES);
            call.pause();
        }
    }

    @Override
    public void end(Fields trailers) {
        if (!ended) {
            ended = true;
            exchange.finish(trailers);
            exchange.resumeBody();
        }
    }

    @Override
    public void failed(OriginFailure failure) {
        if (ended) {
            return;
        }
        ended = true;
        if (responded) {
            exchange.abort();
        } else {
            guide.failed(failure);
        }
    }

    @Override
    public void writable() {
        exchange.resumeBody();
    }

    /** Resumes or ends the call as the client reads or disconnects. */
    private final class Client implements Exchange.Listener {
        @Override
        public void writable() {
            if (call != null) {
                call.resume();
            }
        }

        @Override
        public void closed(boolean complete) {
            ended = true;
            if (!complete) {
                giveUp.run();
            }
        }
    }

    /** Collects the start of the request body, and then starts the call. */
    private final class EarlyBody implements Exchange.BodyReceiver {
        private final Supplier<OriginCall> send;

        /** A copy, because a part of one byte would keep the whole buffer of a read. */
        private byte[] bytes = {};

        private int length;
        private @Nullable Upload upload;

        EarlyBody(Supplier<OriginCall> send) {
            this.send = send;
        }

        @Override
        public void data(ByteBuf data) {
            int total = length + data.readableBytes();
            if (upload != null || (total > MAX_EARLY_BYTES && !ended)) {
                upload().data(data);
                return;
            }
            int capacity =
                    total > bytes.length && !ended
                            ? Math.clamp(2L * bytes.length, total, MAX_EARLY_BYTES)
                            : bytes.length;
            hold(capacity);
            if (!ended) {
                bytes = capacity > bytes.length ? Arrays.copyOf(bytes, capacity) : bytes;
                data.readBytes(bytes, length, total - length);
                length = total;
            }
            data.release();
        }

        private Upload upload() {
            if (upload == null) {
                OriginCall origin = connect(send.get());
                origin.sendBody(Unpooled.wrappedBuffer(bytes, 0, length));
                bytes = new byte[0];
                upload = new Upload(origin);
            }
            return upload;
        }

        @Override
        public void end(Fields trailers) {
            if (upload != null || !ended) {
                upload().end(trailers);
            }
        }

        @Override
        public void failed(String reason) {
            if (upload != null) {
                upload.failed(reason);
            }
        }
    }

    /** Sends the request body to the origin. */
    private final class Upload implements Exchange.BodyReceiver {
        private final OriginCall origin;
        private int sentBytes;

        Upload(OriginCall origin) {
            this.origin = origin;
        }

        @Override
        public void data(ByteBuf data) {
            // The call may keep this much, to send it again.
            sentBytes = Math.min(sentBytes + data.readableBytes(), CALL_BUFFER_BYTES);
            if (!responded) {
                hold(sentBytes);
            }
            origin.sendBody(data);
            // After an early response the call stays full, so the rest of the body is not read.
            if (!ended && !origin.isWritable()) {
                hold(CALL_BUFFER_BYTES);
                exchange.pauseBody();
            }
        }

        @Override
        public void end(Fields trailers) {
            origin.endBody(trailers);
        }

        @Override
        public void failed(String reason) {
            ended = true;
            giveUp.run();
        }
    }
}
