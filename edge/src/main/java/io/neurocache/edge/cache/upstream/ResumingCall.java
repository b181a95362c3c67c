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
import io.neurocache.edge.http.rules.CacheControl;
import io.neurocache.edge.http.rules.StaticFiles;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A call that fails over from one upstream to the next, even in the middle of a body. Each upstream
 * is tried at most once, and the listener sees a single response with an uninterrupted body.
 *
 * <ul>
 *   <li>If an upstream fails before sending headers, or its response is not acceptable, the next
 *       upstream is tried.
 *   <li>If an upstream fails at byte N of the body, the next upstream is asked for {@code
 *       bytes=N-}. The new response must be for the same object: its strong entity tag or its
 *       digest must match, and neither may differ. The response must also be a 206 that starts at
 *       N, ends where the first response would have ended, and reports the same total length and
 *       content coding.
 *   <li>An upstream that ignores the range can still continue a 200 response by sending the whole
 *       object. The first N bytes are then skipped, and their checksum must match that of the bytes
 *       already delivered.
 *   <li>A {@linkplain StaticFiles static file} that has neither a strong entity tag nor a digest is
 *       requested again in full, and verified in the same way. Its weak tag and its date must be
 *       unchanged, or one version could be stored under the validators of another. Such pages are
 *       never resumed, because a personal page may begin like the shared one.
 *   <li>An upstream that sends more or fewer bytes than it declared is treated as having failed.
 *   <li>If an upstream fails after sending every byte of a body of known length, the response is
 *       treated as complete.
 * </ul>
 *
 * <p>Only a 200 or 206 response to a GET request can be resumed. For any other response, a failure
 * in the body ends the call.
 */
public final class ResumingCall extends ForwardingCall {
    /**
     * The precondition headers. They are removed when a transfer is resumed, because the request
     * for the remaining bytes must not receive a 304.
     */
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

    /** Whether the response is a static file that only its bytes identify. */
    private boolean needsWholeFile;

    /** The headers of the response that was passed to the listener. */
    private Fields givenFields = Fields.EMPTY;

    /** The status code of the response that was passed to the listener. */
    private int status;

    /** The range that the response contains, or null if the response cannot be resumed. */
    private @Nullable ServedRange part;

    /** The offset within the object of the next byte to deliver to the listener. */
    private long position;

    /** The offset just past the last byte to deliver, or {@link ServedRange#UNKNOWN}. */
    private long end = ServedRange.UNKNOWN;

    /**
     * The checksum of the bytes delivered so far. It is updated only while there is still another
     * upstream that might resend those bytes.
     */
    private final CRC32C passed = new CRC32C();

    /** The first failure that interrupted the body, or null if there has been none. */
    private @Nullable OriginFailure interruption;

    private ResumingCall(List<Upstream> sources, RequestHead request, OriginListener listener) {
        this.sources = sources.iterator();
        this.request = request;
        this.listener = listener;
    }

    /**
     * Starts a call by sending the request to the first upstream.
     *
     * @param sources a non-empty list of upstreams, in the order in which to try them
     * @param request the request, which must not have a body
     * @throws IllegalArgumentException if the request cannot be sent to the first upstream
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
     * Requests the rest of the response from the next upstream, or fails the call if every upstream
     * has been tried.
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

    private static boolean isPrivate(Fields fields) {
        CacheControl.Response directives = CacheControl.ofResponse(fields);
        return directives.isPrivate() || directives.noStore();
    }

    private boolean isWholeFile(ResponseHead head) {
        return head.status() == 200 && StaticFiles.isStatic(request.target(), head.fields());
    }

    private boolean mayContinue(ServedRange known, ServedRange carried, ResponseHead head) {
        return needsWholeFile
                ? isWholeFile(head)
                        && isUnchanged("Content-Encoding", head)
                        && isUnchanged("ETag", head)
                        && isUnchanged("Last-Modified", head)
                : known.isSameObject(carried);
    }

    private boolean isUnchanged(String name, ResponseHead head) {
        return Objects.equals(givenFields.combined(name), head.fields().combined(name));
    }

    private long from() {
        return part == null ? 0 : part.from();
    }

    private RequestHead rest() {
        boolean isToTheEnd = end == ServedRange.UNKNOWN || (part != null && part.length() == end);
        String last = isToTheEnd ? "" : Long.toString(end - 1);
        Fields.Builder fields = request.fields().toBuilder();
        CONDITIONS.forEach(fields::remove);
        if (needsWholeFile) {
            fields.remove("Range");
        } else {
            fields.set("Range", "bytes=" + position + '-' + last);
        }
        return request.withFields(fields.build());
    }

    /** Handles an upstream that ended without a complete response. */
    private void sourceFailed(OriginFailure failure) {
        if (!headGiven) {
            next(failure);
        } else if (end >= 0 && position == end) {
            // Every byte has arrived and only the end-of-stream signal is missing, so the body is
            // complete.
            complete(Fields.EMPTY);
        } else {
            if (interruption == null) {
                interruption = failure;
            }
            if (needsWholeFile || (part != null && part.isIdentified())) {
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

    /** A request to one upstream. Events that arrive after the attempt has ended are ignored. */
    private final class Attempt implements OriginListener {
        private final Upstream source;
        private final RequestHead sent;
        private final CRC32C skipped = new CRC32C();

        /**
         * The number of bytes still to be skipped because the listener has already received them.
         */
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
                reject(
                        Kind.UNREACHABLE,
                        "the upstream could not supply the object: status " + head.status());
            } else {
                begunBy(head, bodyLength);
            }
        }

        private void begunBy(ResponseHead head, long bodyLength) {
            ServedRange carried = ServedRange.of(sent, head, bodyLength);
            headGiven = true;
            status = head.status();
            givenFields = head.fields();
            part = carried;
            needsWholeFile = carried != null && !carried.isIdentified() && isWholeFile(head);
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
                    || !mayContinue(known, carried, head)
                    || !endsAsBegun(carried)) {
                reject(Kind.MALFORMED, "the response is for a different version or range");
                return;
            }
            if (isPrivate(head.fields()) && !isPrivate(givenFields)) {
                reject(Kind.MALFORMED, "a private response cannot continue a shared one");
                return;
            }
            bytesToSkip = position - carried.from();
            // If the body is being resent from the start, do not trust its length before the
            // skipped bytes have been verified.
            if (bytesToSkip == 0) {
                part = known.completedBy(carried);
                end = part.end();
            }
        }

        /**
         * Returns whether a range ends where the original response would have ended. If that offset
         * is unknown, the range must extend to the end of the object.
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
                reject(Kind.MALFORMED, "the body is longer than its declared length");
                return;
            }
            position += bytes;
            if (sources.hasNext()) {
                update(passed, data);
            }
            listener.data(data);
        }

        /**
         * Skips the bytes that the listener has already received. Returns whether the buffer has
         * any bytes left to deliver.
         */
        private boolean skip(ByteBuf data) {
            int bytes = (int) Math.min(bytesToSkip, data.readableBytes());
            update(skipped, data.readSlice(bytes));
            bytesToSkip -= bytes;
            if (bytesToSkip == 0 && skipped.getValue() != passed.getValue()) {
                reject(Kind.MALFORMED, "the body does not match the bytes already received");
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
                String detail = "the body is shorter than its declared length";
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
