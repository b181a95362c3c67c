package io.neurocache.edge.upstream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.BodyDigest;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ReprDigest;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import org.jspecify.annotations.Nullable;

/**
 * A listener that compares a body with the digest in its head or trailers (RFC 9530 §3), and
 * reports a difference as a failure instead of the end. Confined to the event loop.
 *
 * <p>The last byte of a body of known length is withheld until then. A client that has received
 * {@code Content-Length} bytes would not notice the failure.
 *
 * <p>Only a complete representation can be verified: a 200 to a GET. Other responses pass
 * unchanged, as do those without a digest, if they do not announce one in their trailers.
 */
public final class DigestVerifier implements OriginListener {
    private final String method;
    private final String source;
    private final OriginListener listener;
    private final BodyDigest digest = new BodyDigest();
    private boolean compared;
    private @Nullable ReprDigest announced;

    /** The bytes that have yet to arrive; negative if the length is unknown. */
    private long remainingBytes;

    private byte @Nullable [] withheld;

    /**
     * Wraps a listener.
     *
     * @param method of the request
     * @param source the upstream to name in the failure
     */
    public DigestVerifier(String method, String source, OriginListener listener) {
        this.method = method;
        this.source = source;
        this.listener = listener;
    }

    @Override
    public void interim(ResponseHead head) {
        listener.interim(head);
    }

    @Override
    public void head(ResponseHead head, long bodyLength) {
        announced = ReprDigest.of(head.fields());
        remainingBytes = bodyLength;
        compared =
                head.status() == 200
                        && method.equals("GET")
                        && (announced != null || isTrailing(head.fields()));
        listener.head(head, bodyLength);
    }

    @Override
    public void data(ByteBuf data) {
        if (compared && data.isReadable()) {
            digest.update(data.nioBuffers());
            remainingBytes -= data.readableBytes();
            if (remainingBytes == 0) {
                int last = data.writerIndex() - 1;
                withheld = new byte[] {data.getByte(last)};
                data.writerIndex(last);
            }
        }
        if (data.isReadable()) {
            listener.data(data);
        } else {
            data.release();
        }
    }

    @Override
    public void end(Fields trailers) {
        if (!compared) {
            listener.end(trailers);
            return;
        }
        ReprDigest actual = digest.finish();
        ReprDigest trailing = ReprDigest.of(trailers);
        if (differs(announced, actual) || differs(trailing, actual)) {
            listener.failed(
                    new OriginFailure(
                            Kind.MALFORMED, source, "the body does not match its digest"));
            return;
        }
        if (withheld != null) {
            listener.data(Unpooled.wrappedBuffer(withheld));
        }
        listener.end(trailers);
    }

    private static boolean isTrailing(Fields head) {
        return Tokens.list(head, "Trailer").stream().anyMatch(ReprDigest.NAME::equalsIgnoreCase);
    }

    private static boolean differs(@Nullable ReprDigest claimed, ReprDigest actual) {
        return claimed != null && !claimed.equals(actual);
    }

    @Override
    public void failed(OriginFailure failure) {
        listener.failed(failure);
    }

    @Override
    public void writable() {
        listener.writable();
    }
}
