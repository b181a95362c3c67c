package io.neurocache.edge.cache.inspection;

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
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Collects the body of a response for an {@link Inspection}, and passes the response on with the
 * inspection's label. The label is a header, so the response is held back for as long as the
 * inspection asks for. The rest of the body is collected while it passes.
 */
final class ReadingCall extends ForwardingCall implements ForwardingListener {
    /** How long a body is collected after its headers have arrived. */
    static final Duration MAX_TIME = Duration.ofSeconds(20);

    private final EventLoop loop;
    private final Inspection inspection;
    private final Semaphore memory;
    private final OriginListener next;

    private @Nullable Reading reading;
    private boolean isCanceled;

    /**
     * How much of a body to collect.
     *
     * @param holdBytes the size from which the response is passed on although it is incomplete
     * @param holdTime how long the response may be held back, which may be zero
     */
    record Plan(int maxBytes, int holdBytes, Duration holdTime) {}

    /** A body that is being collected. */
    private static final class Reading {
        final Plan plan;
        final long bodyLength;
        final ByteArrayOutputStream body = new ByteArrayOutputStream();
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
     */
    ReadingCall(EventLoop loop, Inspection inspection, Semaphore memory, OriginListener next) {
        this.loop = loop;
        this.inspection = inspection;
        this.memory = memory;
        this.next = next;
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
        next.head(inspection.labeled(new byte[0]), bodyLength);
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
        int bytes = Math.min(data.readableBytes(), current.plan.maxBytes - current.body.size());
        if (!memory.tryAcquire(bytes)) {
            finish(/* isComplete= */ false);
            return;
        }
        current.body.writeBytes(ByteBufUtil.getBytes(data, data.readerIndex(), bytes));
        if (current.hold != null) {
            data.skipBytes(bytes);
        }
        if (current.body.size() == current.plan.maxBytes) {
            finish(/* isComplete= */ false);
        } else if (current.body.size() >= current.plan.holdBytes) {
            release(current);
        }
    }

    @Override
    public void end(Fields trailers) {
        finish(/* isComplete= */ true);
        if (!isCanceled) {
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
            inspection.read(finished.body.toByteArray(), isComplete);
            release(finished);
        }
    }

    private void release(Reading held) {
        if (held.hold == null) {
            return;
        }
        held.hold.cancel(false);
        held.hold = null;
        byte[] start = held.body.toByteArray();
        next.head(inspection.labeled(start), held.bodyLength);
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
            memory.release(stopped.body.size());
        }
        return stopped;
    }
}
