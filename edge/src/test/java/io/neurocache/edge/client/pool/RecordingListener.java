package io.neurocache.edge.client.pool;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Records the calls of a listener, and throws if their order is invalid. Confined to one thread.
 */
public final class RecordingListener implements OriginListener {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    @Nullable public ResponseHead head;
    @Nullable public OriginFailure failure;
    @Nullable public Fields trailers;
    public long bodyLength = Long.MIN_VALUE;
    public Runnable onData = () -> {};

    public byte[] body() {
        return bytes.toByteArray();
    }

    public String text() {
        return bytes.toString(StandardCharsets.ISO_8859_1);
    }

    public boolean isOver() {
        return failure != null || trailers != null;
    }

    public int status() {
        return head == null ? -1 : head.status();
    }

    public String detail() {
        return failure == null ? "no failure" : failure.detail();
    }

    private void expect(boolean holds) {
        if (!holds || isOver()) {
            throw new AssertionError("out of order");
        }
    }

    @Override
    public void interim(ResponseHead interim) {
        expect(head == null);
    }

    @Override
    public void head(ResponseHead known, long length) {
        expect(head == null);
        head = known;
        bodyLength = length;
    }

    @Override
    public void data(ByteBuf data) {
        expect(head != null);
        byte[] copy = new byte[data.readableBytes()];
        data.readBytes(copy);
        data.release();
        bytes.writeBytes(copy);
        onData.run();
    }

    @Override
    public void end(Fields known) {
        expect(head != null);
        trailers = known;
    }

    @Override
    public void failed(OriginFailure why) {
        expect(true);
        failure = why;
    }

    @Override
    public void writable() {
        throw new AssertionError("a call without a body became writable");
    }
}
