package io.neurocache.edge.cache.inspection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.neurocache.edge.cache.upstream.ForwardingCall;
import io.neurocache.edge.client.ForwardingListener;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Collects the body of a response for an {@link Inspection}, and passes the response on with the
 * inspection's label. The label is a header, so the response is held back for as long as the
 * inspection asks for. The rest of the body is collected while it passes. If the inspection wants a
 * second render, the first one is dropped and the request is sent again.
 */
final class ReadingCall extends ForwardingCall implements ForwardingListener {
    /** How long a body is collected after its headers have arrived. */
    static final Duration MAX_TIME = Duration.ofSeconds(20);

    private final EventLoop loop;
    private final Inspection inspection;
    private final Semaphore memory;
    private final OriginListener next;
    private final RequestHead request;
    private final BiFunction<RequestHead, OriginListener, OriginCall> send;

    private @Nullable Reading reading;
    private boolean isCanceled;

    /**
     * How much of a body to collect.
     *
     * @param body the empty body in which to collect it
     * @param holdBytes the size from which the response is passed on although it is incomplete
     * @param holdTime how long the response may be held back, which may be zero
     */
    record Plan(Body body, int maxBytes, int holdBytes, Duration holdTime) {}

    /** A body that is being collected. */
    private static final class Reading {
        final Plan plan;
        final long bodyLength;
        final Future<?> deadline;

        /** The timer that releases the response, or null if it is not being held back. */
        @Nullable Future<?> hold;

        Reading(Plan plan, long bodyLength, Future<?> deadline) {
            this.plan = plan;
            this.bodyLength = bodyLength;
            this.deadline = deadline;
        }
    }

    /**
     * Creates a call.
     *
     * @param memory limits the bodies that are being collected, with one permit per byte
     * @param send sends the request, and reports the response to the given listener
     */
    ReadingCall(
            EventLoop loop,
            Inspection inspection,
            Semaphore memory,
            OriginListener next,
            RequestHead request,
            BiFunction<RequestHead, OriginListener, OriginCall> send) {
        this.request = request;
        this.send = send;
        this.loop = loop;
        this.inspection = inspection;
        this.memory = memory;
        this.next = next;
    }

    void start() {
        forwardTo(send.apply(request, this));
    }

    @Override
    public OriginListener next() {
        return next;
    }

    @Override
    public void head(ResponseHead head, long bodyLength) {
        Plan plan = inspection.begin(head, bodyLength);
        if (plan != null) {
            Runnable giveUp = () -> finish(/* isComplete= */ false);
            Reading started = new Reading(plan, bodyLength, schedule(giveUp, MAX_TIME));
            reading = started;
            if (plan.holdTime.isPositive()) {
                started.hold = schedule(() -> release(started), plan.holdTime);
                return;
            }
        }
        next.head(inspection.labeled(Body.kept(new byte[0])), bodyLength);
    }

    private Future<?> schedule(Runnable task, Duration delay) {
        return loop.schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void data(ByteBuf data) {
        if (reading != null) {
            collect(reading, data);
        }
        if (isCanceled || !data.isReadable()) {
            data.release();
        } else {
            next.data(data);
        }
    }

    /** Copies from a buffer, and consumes the copied bytes if the response is being held back. */
    private void collect(Reading current, ByteBuf data) {
        Body body = current.plan.body;
        int bytes = Math.min(data.readableBytes(), current.plan.maxBytes - body.size());
        if (body.isKept() && !memory.tryAcquire(bytes)) {
            finish(/* isComplete= */ false);
            return;
        }
        body.add(data, bytes);
        if (current.hold != null) {
            data.skipBytes(bytes);
        }
        if (body.size() == current.plan.maxBytes) {
            finish(/* isComplete= */ false);
        } else if (body.size() >= current.plan.holdBytes) {
            release(current);
        }
    }

    @Override
    public void end(Fields trailers) {
        finish(/* isComplete= */ true);
        if (isCanceled) {
            return;
        }
        if (inspection.wantsSecondRender()) {
            start();
        } else {
            next.end(trailers);
        }
    }

    @Override
    public void failed(OriginFailure failure) {
        abandon();
        next.failed(failure);
    }

    @Override
    public void cancel() {
        isCanceled = true;
        abandon();
        super.cancel();
    }

    /** Hands the collected bytes to the inspection, and passes on whatever has been held back. */
    private void finish(boolean isComplete) {
        Reading finished = stopReading();
        if (finished != null) {
            inspection.read(finished.plan.body, isComplete);
            if (inspection.wantsSecondRender()) {
                Objects.requireNonNull(finished.hold).cancel(false);
            } else {
                release(finished);
            }
        }
    }

    private void release(Reading held) {
        if (held.hold == null) {
            return;
        }
        held.hold.cancel(false);
        held.hold = null;
        byte[] start = held.plan.body.bytes();
        next.head(inspection.labeled(held.plan.body), held.bodyLength);
        if (!isCanceled && start.length > 0) {
            next.data(Unpooled.wrappedBuffer(start));
        }
    }

    private void abandon() {
        Reading abandoned = stopReading();
        if (abandoned != null && abandoned.hold != null) {
            abandoned.hold.cancel(false);
        }
    }

    private @Nullable Reading stopReading() {
        Reading stopped = reading;
        reading = null;
        if (stopped != null) {
            stopped.deadline.cancel(false);
            memory.release(stopped.plan.body.isKept() ? stopped.plan.body.size() : 0);
        }
        return stopped;
    }
}
