package io.neurocache.edge.client.message;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.ResponseCheck;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import java.util.Map;

/**
 * Checks the response on an HTTP/2 or HTTP/3 stream, and passes it on (RFC 9113 §8.1, RFC 9114
 * §4.1).
 *
 * <pre>
 *   from   to        cause
 *   HEAD   BODY      the head of the final response
 *   BODY   TRAILERS  a field section after the body
 *   BODY, TRAILERS   OVER   the end of the stream, if the body has its full length
 *   any    OVER      protocol error, or {@link #stop}
 * </pre>
 */
public final class StreamResponse {
    private enum Phase {
        HEAD,
        BODY,
        TRAILERS,
        OVER
    }

    /** Receives {@code interim* head data* (complete | invalid)}, or just {@code invalid}. */
    public interface Receiver {
        void interim(ResponseHead head);

        /** Receives the head; the length is that of {@code OriginListener.head}. */
        void head(ResponseHead head, long bodyLength);

        /** Receives part of the body; takes ownership. */
        void data(ByteBuf data);

        void complete(Fields trailers);

        void invalid(Kind kind, String reason);
    }

    private final HttpVersion protocol;
    private final String method;

    private final Receiver receiver;

    private Phase phase = Phase.HEAD;
    private long bodyLength;
    private long received;
    private int interims;
    private Fields trailers = Fields.EMPTY;

    /**
     * Creates a response of which nothing has arrived.
     *
     * @param method that of the request
     */
    public StreamResponse(HttpVersion protocol, String method, Receiver receiver) {
        this.protocol = protocol;
        this.method = method;

        this.receiver = receiver;
    }

    public boolean awaitsHead() {
        return phase == Phase.HEAD;
    }

    /** Ignores everything from now on. */
    public void stop() {
        phase = Phase.OVER;
    }

    /**
     * Handles a field section.
     *
     * @param end whether the stream is known to end here. {@link #end} must follow
     */
    public void headers(Iterable<Map.Entry<CharSequence, CharSequence>> section, boolean end) {
        if (phase == Phase.TRAILERS) {
            invalid(Kind.MALFORMED, "more than one trailer section");
        } else if (phase != Phase.OVER) {
            read(section, end);
        }
    }

    private void read(Iterable<Map.Entry<CharSequence, CharSequence>> section, boolean end) {
        boolean isHead = phase == Phase.HEAD;
        int status = isHead ? 0 : 200;
        Fields.Builder lines = Fields.builder();

        for (Map.Entry<CharSequence, CharSequence> each : section) {
            String name = each.getKey().toString();
            if (!name.startsWith(":")) {

                lines.add(name, each.getValue().toString());
            } else if (isHead && name.equals(":status")) {
                status = (int) Tokens.digits(each.getValue().toString(), 1000);
            }
        }

        switch (ResponseCheck.check(protocol, status, lines.build())) {
            case ResponseCheck.Rejected(String reason) -> invalid(Kind.MALFORMED, reason);
            case ResponseCheck.Accepted(ResponseHead head) -> {
                if (!isHead) {
                    phase = Phase.TRAILERS;
                    trailers = head.fields();
                } else if (head.status() < 200) {
                    interim(head);
                } else {
                    finalHead(head, end);
                }
            }
        }
    }

    private void interim(ResponseHead head) {
        interims++;
        if (interims > ResponseCheck.MAX_INTERIM) {
            invalid(
                    Kind.MALFORMED,
                    "more than " + ResponseCheck.MAX_INTERIM + " interim responses");
        } else {
            receiver.interim(head);
        }
    }

    private void finalHead(ResponseHead head, boolean end) {
        phase = Phase.BODY;
        bodyLength = ResponseFraming.bodyLength(method, head);
        if (end && bodyLength < 0) {
            bodyLength = 0;
        }
        receiver.head(head, bodyLength);
    }

    /** Handles part of the body; takes ownership. */
    public void data(ByteBuf data) {
        if (phase == Phase.OVER || !data.isReadable()) {
            data.release();
            return;
        }
        received += data.readableBytes();
        if (phase != Phase.BODY) {
            data.release();
            invalid(Kind.MALFORMED, "unexpected body");
        } else if (bodyLength >= 0 && received > bodyLength) {
            data.release();
            invalid(Kind.MALFORMED, "more than the announced " + bodyLength + " bytes");
        } else {
            receiver.data(data);
        }
    }

    public void end() {
        if (phase == Phase.HEAD) {
            invalid(Kind.CLOSED, "the stream ended without a response head");
        } else if (phase != Phase.OVER && bodyLength >= 0 && received < bodyLength) {
            invalid(
                    Kind.TRUNCATED,
                    "the stream ended after " + received + " of " + bodyLength + " bytes");
        } else if (phase != Phase.OVER) {
            phase = Phase.OVER;
            receiver.complete(trailers);
        }
    }

    private void invalid(Kind kind, String reason) {
        phase = Phase.OVER;
        receiver.invalid(kind, reason);
    }
}
