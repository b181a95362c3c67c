package io.neurocache.edge.cache.forms;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.neurocache.edge.cache.upstream.ForwardingCall;
import io.neurocache.edge.client.ForwardingListener;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.GuestPages;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds back a {@linkplain GuestPages#isCandidate possible guest page} until its body has arrived,
 * so that the body can decide about its headers. All other responses pass at once.
 */
final class HoldingCall extends ForwardingCall implements ForwardingListener {
    private final EventLoop loop;
    private final Limits limits;
    private final Judge judge;
    private final OriginListener next;

    private @Nullable Held held;
    private boolean isCanceled;

    /**
     * The limits at which a page is released although it is incomplete.
     *
     * @param maxDelay how long the body may take after the headers
     * @param memory the memory that all calls with these limits share, with one permit per byte
     */
    record Limits(int maxBytes, Duration maxDelay, Semaphore memory) {}

    /** Decides about a page that has been held back. */
    interface Judge {
        /** Returns the head to pass on, given as much of the encoded body as has arrived. */
        ResponseHead label(ResponseHead head, byte[] body, boolean isComplete);
    }

    /** A page that is still arriving. */
    private record Held(
            ResponseHead head, long bodyLength, ByteArrayOutputStream body, Future<?> timer) {}

    HoldingCall(EventLoop loop, Limits limits, Judge judge, OriginListener next) {
        this.loop = loop;
        this.limits = limits;
        this.judge = judge;
        this.next = next;
    }

    @Override
    public OriginListener next() {
        return next;
    }

    @Override
    public void head(ResponseHead received, long bodyLength) {
        // Only this node may say that it has read a page.
        ResponseHead head =
                received.withFields(
                        received.fields().without(line -> line.isNamed(GuestPages.FIELD)));
        String coding = head.fields().combined("Content-Encoding");
        if (GuestPages.isCandidate(head) && (coding == null || coding.equals("gzip"))) {
            Runnable giveUp = () -> release(/* isComplete= */ false);
            Future<?> timer =
                    loop.schedule(giveUp, limits.maxDelay.toMillis(), TimeUnit.MILLISECONDS);
            held = new Held(head, bodyLength, new ByteArrayOutputStream(), timer);
        } else {
            next.head(head, bodyLength);
        }
    }

    @Override
    public void data(ByteBuf data) {
        int bytes = data.readableBytes();
        if (held != null
                && held.body.size() + bytes <= limits.maxBytes
                && limits.memory.tryAcquire(bytes)) {
            held.body.writeBytes(ByteBufUtil.getBytes(data));
            data.release();
            return;
        }
        release(/* isComplete= */ false);
        if (isCanceled) {
            data.release();
        } else {
            next.data(data);
        }
    }

    @Override
    public void end(Fields trailers) {
        release(/* isComplete= */ true);
        if (!isCanceled) {
            next.end(trailers);
        }
    }

    @Override
    public void failed(OriginFailure failure) {
        stopHolding();
        next.failed(failure);
    }

    @Override
    public void cancel() {
        isCanceled = true;
        stopHolding();
        super.cancel();
    }

    /** Passes on whatever has been held back. */
    private void release(boolean isComplete) {
        Held page = held;
        if (page == null) {
            return;
        }
        stopHolding();
        byte[] body = page.body.toByteArray();
        next.head(judge.label(page.head, body, isComplete), page.bodyLength);
        if (!isCanceled && body.length > 0) {
            next.data(Unpooled.wrappedBuffer(body));
        }
    }

    private void stopHolding() {
        if (held != null) {
            held.timer.cancel(false);
            limits.memory.release(held.body.size());
            held = null;
        }
    }
}
