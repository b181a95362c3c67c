package io.neurocache.neurod.common.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.netty.util.AttributeMap;
import io.netty.util.DefaultAttributeMap;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.testing.TestTimeouts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A client that records what it receives and can stop reading. The methods of {@link Exchange} run
 * on its event loop, the others on the test's thread.
 */
public final class FakeExchange implements Exchange {

    private final RequestHead request;
    private final EventLoop loop;

    /** Guarded by itself. */
    private final StringBuilder body = new StringBuilder();

    private volatile @Nullable ResponseHead head;
    private volatile boolean isStuck;
    private volatile boolean isEnded;
    private final AtomicInteger writes = new AtomicInteger();
    private @Nullable Listener listener;

    public FakeExchange(EventLoop loop, String method, String target, String... fields) {
        this.loop = loop;
        this.request = new RequestHead(method, "http", "localhost", target, Fields.of(fields));
    }

    // ---- Methods that tests call.

    /** Runs a task on the event loop, as a server would. */
    public void on(Runnable task) {
        loop.execute(task);
    }

    /** Stops accepting data. */
    public void stopReading() {
        isStuck = true;
    }

    public void resumeReading() {
        on(() -> {
            isStuck = false;
            Listener current = listener;
            if (current != null) {
                current.writable();
            }
        });
    }

    public void disconnect() {
        on(() -> end(false));
    }

    public String body() {
        synchronized (body) {
            return body.toString();
        }
    }

    public int status() {
        ResponseHead sent = head;
        return sent == null ? 0 : sent.status();
    }

    public Fields fields() {
        ResponseHead sent = head;
        return sent == null ? Fields.EMPTY : sent.fields();
    }

    public boolean isEnded() {
        return isEnded;
    }

    public int writes() {
        return writes.get();
    }

    public FakeExchange awaitText(String text) {
        return await(() -> body().contains(text), text);
    }

    public FakeExchange awaitEnd() {
        return await(this::isEnded, "the end");
    }

    public FakeExchange await(BooleanSupplier condition, String what) {
        long end = System.nanoTime() + TestTimeouts.WAIT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                fail("not " + what + " in: " + head + "\n" + body());
            }
            LockSupport.parkNanos(1_000_000);
        }
        return this;
    }

    // ---- Methods that the server calls.

    @Override
    public RequestHead request() {
        return request;
    }

    @Override
    public HttpVersion protocol() {
        return HttpVersion.HTTP_1_1;
    }

    @Override
    public Visitor visitor() {
        return new Visitor(remoteAddress().getAddress(), List.of(), request().scheme(), protocol());
    }

    @Override
    public boolean secure() {
        return false;
    }

    @Override
    public InetSocketAddress remoteAddress() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    }

    @Override
    public AttributeMap connection() {
        return new DefaultAttributeMap();
    }

    @Override
    public EventLoop eventLoop() {
        return loop;
    }

    @Override
    public long requestBodyLength() {
        return 0;
    }

    @Override
    public void receiveBody(BodyReceiver receiver) {
        receiver.end(Fields.EMPTY);
    }

    @Override
    public void pauseBody() {}

    @Override
    public void resumeBody() {}

    @Override
    public void interim(ResponseHead interimHead) {}

    @Override
    public void respond(ResponseHead responseHead, ByteBuf storedFields, boolean bodyFollows) {
        assertTrue(head == null, "second response");
        storedFields.release();
        head = responseHead;
        if (!bodyFollows) {
            end(true);
        }
    }

    @Override
    public void writeBody(ByteBuf data) {
        assertTrue(loop.inEventLoop(), "not on the event loop");
        if (!isEnded) {
            synchronized (body) {
                body.append(data.toString(UTF_8));
            }
            writes.incrementAndGet();
        }
        data.release();
    }

    @Override
    public void finish(Fields trailers) {
        assertTrue(loop.inEventLoop(), "not on the event loop");
        end(true);
    }

    @Override
    public void abort(String cause) {
        end(false);
    }

    private void end(boolean complete) {
        if (!isEnded) {
            isEnded = true;
            Listener current = listener;
            if (current != null) {
                current.closed(complete);
            }
        }
    }

    @Override
    public boolean isWritable() {
        return !isStuck;
    }

    @Override
    public void setListener(Listener newListener) {
        listener = newListener;
        if (isEnded) {
            newListener.closed(true);
        }
    }
}
