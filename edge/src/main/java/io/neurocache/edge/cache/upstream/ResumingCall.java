package io.neurocache.edge.cache.upstream;

import io.netty.buffer.ByteBuf;
import io.neurocache.base.Check;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A call that survives the failure of an upstream. Upstreams are tried one after the other, each at
 * most once, and the listener gets one response with one uninterrupted body.
 *
 * <ul>
 *   <li>If an upstream fails before its head, or its head is not accepted, the next one is tried.
 *   <li>If it fails within the body at byte N, the next one gets a request for {@code bytes=N-}.
 *       Its response is used only if it is for the same object: it has the same strong entity tag
 *       or digest, and neither of them differs. It must be a 206 that begins at N, ends where the
 *       first response would have ended, and has the same total length.
 *   <li>An upstream that ignores the range may continue a 200 with another 200 for the same object.
 *       Its first N bytes are skipped, and must have the checksum of those that were passed on.
 *   <li>An upstream that sends more or less than its head announced counts as failed.
 *   <li>If the length of the body is known and only its end is missing, the body is complete.
 * </ul>
 *
 * <p>A response without an entity tag or digest, to another method than GET, or with another status
 * than 200 and 206 cannot be resumed, and its failure ends the call.
 */
public final class ResumingCall extends ForwardingCall {
    /** Preconditions of the client; a request for the rest of a body must not get a 304. */
    private static final List<String> CONDITIONS =
            List.of(
                    "If-Match",
                    "If-None-Match",
                    "If-Modified-Since",
                    "If-Unmodified-Since",
                    "If-Range");

    private final RequestHead request;
    private final OriginListener listener;
    private final Iterator<Upstream> sources;

    private @Nullable Attempt current;
    private boolean headGiven;

    /** The status of the first head, and its range; null if the response cannot be resumed. */
    private int status;

    private @Nullable ServedRange part;

    /** The offset in the object of the next byte for the listener. */
    private long position;

    /** The offset after the last byte for the listener, or {@link ServedRange#UNKNOWN}. */
    private long end = ServedRange.UNKNOWN;

    /** The checksum of the body so far, as long as there is an upstream that could repeat it. */
    private final CRC32C passed = new CRC32C();

    /** The failure of the first upstream that had started the body. */
    private @Nullable OriginFailure interruption;

    private ResumingCall(List<Upstream> sources, RequestHead request, OriginListener listener) {
        this.sources = sources.iterator();
        this.request = request;
        this.listener = listener;
    }

    /**
     * Starts with the first upstream.
     *
     * @param sources the upstreams in the order to try them, at least one
     * @param request a request without a body
     * @throws IllegalArgumentException when the request cannot be sent to the first upstream
     */
    public static OriginCall start(
            List<Upstream> sources, RequestHead request, OriginListener listener) {
        Check.argument(!sources.isEmpty(), "a call must have at least one upstream");
        ResumingCall call = new ResumingCall(List.copyOf(sources), request, listener);
        call.ask(call.sources.next(), request);
        return call;
    }

    private void ask(Upstream source, RequestHead what) {
        Attempt attempt = new Attempt(source, what);
        current = attempt;
        forwardTo(source.start(what, attempt));
    }

    /**
     * Requests the missing part from the next upstream, or fails the call if all have been tried.
     */
    private void next(OriginFailure why) {
        boolean mayTryNext = headGiven || current == null || current.source.allowsNext();
        drop();
        OriginFailure last = why;
        RequestHead what = position > from() ? rest() : request;
        while (mayTryNext && sources.hasNext()) {
            Upstream source = sources.next();
            if (source.isSkipped()) {
                continue;
            }
            try {
                ask(source, what);
                return;
            } catch (IllegalArgumentException rejected) {
                last = unsendable(source, rejected);
            }
        }
        drop();
        listener.failed(interruption == null ? last : notContinued(interruption, last));
    }

    static OriginFailure unsendable(Upstream source, IllegalArgumentException rejected) {
        String detail = "cannot send the request: " + rejected.getMessage();
        return new OriginFailure(Kind.MALFORMED, source.name(), detail);
    }

    private static OriginFailure notContinued(OriginFailure first, OriginFailure last) {
        if (first.equals(last)) {
            return first;
        }
        String detail =
                first.detail() + "; cannot resume from " + last.origin() + ": " + last.detail();
        return new OriginFailure(first.kind(), first.origin(), detail);
    }

    private long from() {
        return part == null ? 0 : part.from();
    }

    private RequestHead rest() {
        boolean isToTheEnd = end == ServedRange.UNKNOWN || (part != null && part.length() == end);
        String last = isToTheEnd ? "" : Long.toString(end - 1);
        Fields.Builder fields = request.fields().toBuilder();
        CONDITIONS.forEach(fields::remove);
        fields.set("Range", "bytes=" + position + '-' + last);
        return request.withFields(fields.build());
    }

    /** Handles an upstream that ended without a complete response. */
    private void sourceFailed(OriginFailure failure) {
        if (!headGiven) {
            next(failure);
        } else if (end >= 0 && position == end) {
            // All bytes arrived; only the end was not signaled.
            complete(Fields.EMPTY);
        } else {
            if (interruption == null) {
                interruption = failure;
            }
            if (part != null && part.isIdentified()) {
                next(failure);
            } else {
                drop();
                listener.failed(failure);
            }
        }
    }

    private void complete(Fields trailers) {
        drop();
        listener.end(trailers);
    }

    @Override
    public void cancel() {
        current = null;
        super.cancel();
        forwardTo(null);
    }

    /** Ignores the current attempt from now on. */
    private void drop() {
        current = null;
        forwardTo(null);
    }

    /** One attempt at an upstream. Events after its end are ignored. */
    private final class Attempt implements OriginListener {
        private final Upstream source;
        private final RequestHead sent;
        private final CRC32C skipped = new CRC32C();

        /** How many more bytes of this response the listener already has. */
        private long bytesToSkip;

        Attempt(Upstream source, RequestHead sent) {
            this.source = source;
            this.sent = sent;
        }

        private boolean isCurrent() {
            return current == this;
        }

        /** Aborts an attempt whose response is not acceptable. */
        private void reject(Kind kind, String detail) {
            ResumingCall.super.cancel();
            sourceFailed(new OriginFailure(kind, source.name(), detail));
        }

        @Override
        public void interim(ResponseHead head) {
            if (isCurrent() && !headGiven) {
                listener.interim(head);
            }
        }

        @Override
        public void head(ResponseHead head, long bodyLength) {
            if (!isCurrent()) {
                return;
            }
            if (headGiven) {
                continuedBy(head, bodyLength);
            } else if (!source.accepts(head)) {
                reject(Kind.UNREACHABLE, "it does not have the object: status " + head.status());
            } else {
                begunBy(head, bodyLength);
            }
        }

        private void begunBy(ResponseHead head, long bodyLength) {
            ServedRange carried = ServedRange.of(sent, head, bodyLength);
            headGiven = true;
            status = head.status();
            part = carried;
            position = from();
            end = carried == null ? bodyLength : carried.end();
            listener.head(head, bodyLength);
        }

        private void continuedBy(ResponseHead head, long bodyLength) {
            ServedRange known = part;
            ServedRange carried = ServedRange.of(sent, head, bodyLength);
            boolean repeated = position == from() || head.status() == 200;
            if (known == null
                    || carried == null
                    || head.status() != (repeated ? status : 206)
                    || carried.from() != (repeated ? from() : position)
                    || !known.isSameObject(carried)
                    || !endsAsBegun(carried)) {
                reject(Kind.MALFORMED, "its response does not continue this one");
                return;
            }
            bytesToSkip = position - carried.from();
            // The length of a repeated body cannot be trusted before its start was compared.
            if (bytesToSkip == 0) {
                part = known.completedBy(carried);
                end = part.end();
            }
        }

        /**
         * Returns whether a part ends where the body should end, or at the end of the object if
         * that is unknown.
         */
        private boolean endsAsBegun(ServedRange carried) {
            return end == ServedRange.UNKNOWN
                    ? carried.end() == carried.length()
                    : carried.end() == end;
        }

        @Override
        public void data(ByteBuf data) {
            if (!isCurrent() || (bytesToSkip > 0 && !skip(data))) {
                data.release();
                return;
            }
            int bytes = data.readableBytes();
            if (end >= 0 && bytes > end - position) {
                data.release();
                reject(Kind.MALFORMED, "the body is longer than announced");
                return;
            }
            position += bytes;
            if (sources.hasNext()) {
                update(passed, data);
            }
            listener.data(data);
        }

        /** Skips what the listener already has. Returns whether there is a rest to pass on. */
        private boolean skip(ByteBuf data) {
            int bytes = (int) Math.min(bytesToSkip, data.readableBytes());
            update(skipped, data.readSlice(bytes));
            bytesToSkip -= bytes;
            if (bytesToSkip == 0 && skipped.getValue() != passed.getValue()) {
                reject(Kind.MALFORMED, "its body begins differently");
                return false;
            }
            return data.isReadable();
        }

        private static void update(CRC32C checksum, ByteBuf data) {
            for (ByteBuffer each : data.nioBuffers()) {
                checksum.update(each);
            }
        }

        @Override
        public void end(Fields trailers) {
            if (!isCurrent()) {
                return;
            }
            if (bytesToSkip > 0 || (end >= 0 && position < end)) {
                String detail = "the body is shorter than announced";
                sourceFailed(new OriginFailure(Kind.TRUNCATED, source.name(), detail));
            } else {
                complete(trailers);
            }
        }

        @Override
        public void failed(OriginFailure failure) {
            if (isCurrent()) {
                sourceFailed(failure);
            }
        }
    }
}
