package io.neurocache.edge.cache.upstream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.files.PhpSource;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlPath;
import java.util.List;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A request for one file in a bucket. The listener gets 404 if the file is {@link PhpSource}, as it
 * would from a directory.
 *
 * <p>A script's name is enough, and the bucket is not asked for it. If only the content can tell,
 * the response is held back until its first bytes have arrived. A request that would not get those
 * bytes, such as one for a later range, is preceded by a <i>probe</i> that asks for them.
 */
final class BucketFileCall extends ForwardingCall {
    private static final ResponseHead MISSING = new ResponseHead(404, Fields.EMPTY);
    private static final Pattern FROM_START = Pattern.compile("bytes=0-(\\d{0,18})");
    private static final List<String> KEPT_IN_PROBE = List.of("CDN-Loop", "Origin");

    private final EventLoop loop;
    private final BiFunction<RequestHead, OriginListener, OriginCall> bucket;
    private final OriginListener listener;
    private boolean isCanceled;

    /**
     * Creates a call without starting it.
     *
     * @param bucket sends a request to the bucket
     */
    BucketFileCall(
            EventLoop loop,
            BiFunction<RequestHead, OriginListener, OriginCall> bucket,
            OriginListener listener) {
        this.loop = loop;
        this.bucket = bucket;
        this.listener = listener;
    }

    /** Starts a GET or HEAD request. */
    OriginCall start(RequestHead request) {
        // Servers differ in how they decode a path, so every reading of it has to be harmless.
        List<String> names =
                UrlPath.of(request.target()).readingsWithPathInfo().stream()
                        .map(path -> path.substring(path.lastIndexOf('/') + 1))
                        .toList();
        if (names.stream().anyMatch(PhpSource::isName)) {
            loop.execute(this::reportMissing);
        } else if (names.stream().noneMatch(PhpSource::needsReading)) {
            forwardTo(bucket.apply(request, listener));
        } else if (getsStart(request)) {
            // A server that compressed the file would hide its first bytes.
            forwardTo(bucket.apply(request.without("Accept-Encoding"), new Reader(null)));
        } else {
            forwardTo(
                    bucket.apply(
                            probeFor(request), new Reader(request.without("Accept-Encoding"))));
        }
        return this;
    }

    /** Returns whether a response with a body would start with the bytes that show a script. */
    private static boolean getsStart(RequestHead request) {
        String range = request.fields().combined("Range");
        Matcher last = FROM_START.matcher(range == null ? "bytes=0-" : range);
        return request.method().equals("GET")
                && last.matches()
                && (last.group(1).isEmpty()
                        || Long.parseLong(last.group(1)) >= PhpSource.START_BYTES - 1);
    }

    private static RequestHead probeFor(RequestHead request) {
        Fields kept = request.fields().without(line -> !Tokens.isAmong(line.name(), KEPT_IN_PROBE));
        return request.withMethod("GET")
                .withFields(kept)
                .with("Range", "bytes=0-" + (PhpSource.START_BYTES - 1));
    }

    @Override
    public void cancel() {
        isCanceled = true;
        super.cancel();
    }

    private void reportMissing() {
        if (!isCanceled) {
            listener.head(MISSING, 0);
        }
        if (!isCanceled) {
            listener.end(Fields.EMPTY);
        }
    }

    /** Reads the start of a file before it lets the file through. An error passes unchanged. */
    private final class Reader implements OriginListener {
        /** The request to send if this is a probe and finds no script. */
        private final @Nullable RequestHead next;

        /** An unpooled buffer, which does not have to be released if the call is canceled. */
        private final ByteBuf start =
                Unpooled.wrappedBuffer(new byte[PhpSource.START_BYTES]).clear();

        private @Nullable ResponseHead held;
        private long bodyLength;

        Reader(@Nullable RequestHead next) {
            this.next = next;
        }

        @Override
        public void head(ResponseHead head, long length) {
            // An empty file has no first byte, so a bucket responds to its probe with 416.
            boolean isFile = head.status() / 100 == 2 || (next != null && head.status() == 416);
            if (isFile) {
                held = head;
                bodyLength = length;
            } else {
                listener.head(head, length);
            }
        }

        @Override
        public void data(ByteBuf data) {
            ResponseHead head = held;
            if (head == null) {
                listener.data(data);
                return;
            }
            start.writeBytes(data, Math.min(start.writableBytes(), data.readableBytes()));
            // Let a short probe end by itself, which keeps its connection open.
            boolean awaitsEnd = next != null && !data.isReadable();
            if (!start.isWritable() && !awaitsEnd && letsThrough(head) && data.isReadable()) {
                listener.data(data);
            } else {
                data.release();
            }
        }

        @Override
        public void end(Fields trailers) {
            ResponseHead head = held;
            if (head == null || letsThrough(head)) {
                listener.end(trailers);
            }
        }

        /** Acts on the file's start, and returns whether the listener gets the rest of it. */
        private boolean letsThrough(ResponseHead head) {
            held = null;
            if (PhpSource.isStart(start)) {
                continueWith(BucketFileCall.this::reportMissing);
                return false;
            }
            RequestHead request = next;
            if (request != null) {
                continueWith(() -> forwardTo(bucket.apply(request, listener)));
                return false;
            }
            // The listener may cancel the call in any of its callbacks.
            listener.head(head, bodyLength);
            if (!isCanceled && start.isReadable()) {
                listener.data(start);
            }
            return !isCanceled;
        }

        /** Drops this response, and continues once its connection is free for the next request. */
        private void continueWith(Runnable step) {
            BucketFileCall.super.cancel();
            loop.execute(() -> {
                if (!isCanceled) {
                    step.run();
                }
            });
        }

        @Override
        public void failed(OriginFailure failure) {
            listener.failed(failure);
        }
    }
}
