package io.neurocache.edge.cache.upstream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.neurocache.base.Sha256;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ReprDigest;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.OptionalInt;
import java.util.concurrent.atomic.LongAdder;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A listener that compares a body with the digest in its head or trailers (RFC 9530 §3) and with
 * the checksum of the peer that sends it, and reports a difference as a failure instead of the end.
 *
 * <p>The last byte of a body of known length is withheld until then. A client that has received
 * {@code Content-Length} bytes would not notice the failure.
 *
 * <p>Only a complete representation can be compared with a digest: a 200 to a GET. Other responses
 * pass unchanged, as do those without a digest, if they do not announce one in their trailers.
 */
public final class DigestVerifier implements OriginListener {
    private final String method;
    private final String source;
    private final OriginListener listener;

    /** Null unless the body is compared with a digest. */
    private @Nullable MessageDigest digest;

    private @Nullable ReprDigest announced;

    /** The bytes that have yet to arrive; negative if the length is unknown. */
    private long remainingBytes;

    private byte @Nullable [] withheld;

    private final CRC32C crc = new CRC32C();
    private OptionalInt checksum = OptionalInt.empty();

    /** Null unless the body is from a peer. */
    private @Nullable LongAdder peerMismatches;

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

    /**
     * Compares the whole body with the first checksum that a peer names, whichever upstreams send
     * its parts. The first call must precede the head.
     *
     * @param named empty if the peer does not know it yet
     * @param mismatches counts a difference
     */
    void expectFromPeer(OptionalInt named, LongAdder mismatches) {
        peerMismatches = mismatches;
        if (checksum.isEmpty()) {
            checksum = named;
        }
    }

    @Override
    public void interim(ResponseHead head) {
        listener.interim(head);
    }

    @Override
    public void head(ResponseHead head, long bodyLength) {
        announced = ReprDigest.of(head.fields());
        remainingBytes = bodyLength;
        if (head.status() == 304) {
            // The checksum is that of the stored body.
            peerMismatches = null;
        }
        boolean compared =
                head.status() == 200
                        && method.equals("GET")
                        && (announced != null
                                || Tokens.has(head.fields(), "Trailer", ReprDigest.NAME));
        digest = compared ? Sha256.newDigest() : null;
        listener.head(head, bodyLength);
    }

    @Override
    public void data(ByteBuf data) {
        if (digest != null) {
            for (ByteBuffer each : data.nioBuffers()) {
                digest.update(each);
            }
        }
        if (peerMismatches != null) {
            for (ByteBuffer each : data.nioBuffers()) {
                crc.update(each);
            }
        }
        if ((digest != null || peerMismatches != null) && data.isReadable()) {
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
        if (peerMismatches != null
                && checksum.isPresent()
                && checksum.getAsInt() != (int) crc.getValue()) {
            peerMismatches.increment();
            fail("the body does not match its checksum");
        } else if (digest != null && differs(digest, trailers)) {
            fail("the body does not match its digest");
        } else {
            if (withheld != null) {
                listener.data(Unpooled.wrappedBuffer(withheld));
            }
            listener.end(trailers);
        }
    }

    private void fail(String detail) {
        listener.failed(new OriginFailure(Kind.MALFORMED, source, detail));
    }

    private boolean differs(MessageDigest received, Fields trailers) {
        ReprDigest actual = ReprDigest.ofSha256(received.digest());
        return differs(announced, actual) || differs(ReprDigest.of(trailers), actual);
    }

    private static boolean differs(@Nullable ReprDigest claimed, ReprDigest actual) {
        return claimed != null && !claimed.equals(actual);
    }

    @Override
    public void failed(OriginFailure failure) {
        listener.failed(failure);
    }
}
