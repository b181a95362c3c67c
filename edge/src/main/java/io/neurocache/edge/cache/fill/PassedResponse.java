package io.neurocache.edge.cache.fill;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import org.jspecify.annotations.Nullable;

/**
 * A response that a {@link Fill} passes through to its initiator (the request that started the
 * fill) without storing it. The initiator may receive just an {@link Excerpt}.
 */
final class PassedResponse {
    private final FetchCharge charge;

    private @Nullable OriginListener receiver;
    private @Nullable Excerpt excerpt;

    PassedResponse(FetchCharge charge) {
        this.charge = charge;
    }

    /**
     * Sends the response headers to the initiator, and directs all subsequent body data to it.
     *
     * @param part the excerpt that the initiator requested, or null to send the whole response
     */
    void start(
            OriginListener initiator, ResponseHead head, long bodyLength, @Nullable Excerpt part) {
        receiver = initiator;
        excerpt = part;
        if (part == null) {
            initiator.head(head, bodyLength);
        } else {
            initiator.head(part.head(), part.length());
        }
    }

    /** Passes the next chunk of the body through, taking ownership of the buffer. */
    void data(ByteBuf data) {
        if (receiver == null) {
            data.release();
            return;
        }

        if (excerpt != null) {
            excerpt.trim(data);
        }
        if (receiver instanceof BufferedBody) {
            // These bytes arrive whether or not the client reads them.
            charge.received(data.readableBytes());
        } else {
            charge.relayed(data.readableBytes());
        }

        receiver.data(data);
    }

    /**
     * Returns whether the initiator has received its entire excerpt, even though the upstream may
     * have more to send.
     */
    boolean isCutOff() {
        return excerpt != null && excerpt.isCutOff();
    }

    /** Ends the initiator's response, whether or not the upstream has finished sending. */
    void end(Fields trailers) {
        if (receiver != null) {
            receiver.end(trailers);
        }
    }

    void fail(OriginFailure failure) {
        if (receiver != null) {
            receiver.failed(failure);
        }
    }
}
