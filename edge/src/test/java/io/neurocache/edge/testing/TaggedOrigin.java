package io.neurocache.edge.testing;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * An origin whose 200 responses contain an increasing number, have the cache tag {@code t}, and are
 * fresh for a minute. Conditional requests get a 304. This class is thread-safe.
 */
public final class TaggedOrigin implements AutoCloseable {
    private final AtomicInteger served = new AtomicInteger();
    private final FakeOrigin origin;
    private volatile CountDownLatch hold = new CountDownLatch(0);
    private volatile boolean confirms = true;
    private volatile boolean fails;
    private volatile String fields = "";
    private volatile String confirmedTag = "t";

    private TaggedOrigin(Function<FakeOrigin.Script, FakeOrigin> starter) {
        origin = starter.apply(FakeOrigin.each(this::answer));
    }

    public static TaggedOrigin start() {
        return new TaggedOrigin(FakeOrigin::start);
    }

    /** Creates an in-memory origin for a {@link VirtualEdge}. */
    public static TaggedOrigin inMemory() {
        return new TaggedOrigin(FakeOrigin::inMemory);
    }

    public FakeOrigin origin() {
        return origin;
    }

    /** Holds the second half of every body, or the 304, from the next request on. */
    public CountDownLatch hold() {
        CountDownLatch latch = new CountDownLatch(1);
        hold = latch;
        return latch;
    }

    /** Responds to validations with a new version from now on. */
    public void changes() {
        confirms = false;
    }

    /** Sends a different Cache-Tag with each 304 from now on. */
    public void confirmsWithTag(String tag) {
        confirmedTag = tag;
    }

    /** Responds 503 from now on. */
    public void fails() {
        fails = true;
    }

    /** Adds field lines to each 200. Each must end with CR LF. */
    public void adds(String lines) {
        fields = lines;
    }

    public int requests() {
        return origin.requests().size();
    }

    private void answer(Conversation.Request request, Conversation with)
            throws IOException, InterruptedException {
        CountDownLatch held = hold;
        boolean validates = confirms && request.field("If-None-Match") != null;
        if (validates) {
            with.await(held);
        }
        if (fails) {
            with.send("HTTP/1.1 503 Oh\r\nContent-Length: 0\r\n\r\n");
        } else if (validates) {
            with.send(
                    "HTTP/1.1 304 Not Modified\r\nETag: \"e\"\r\nCache-Tag: "
                            + confirmedTag
                            + "\r\n\r\n");
        } else {
            String head =
                    "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\nETag: \"e\"\r\n"
                            + "Cache-Tag: t\r\n"
                            + fields
                            + "Content-Length: 4\r\n\r\n";
            String body = "v" + String.format("%03d", served.incrementAndGet());
            with.send(head + body.substring(0, 2));
            with.await(held);
            with.send(body.substring(2));
        }
    }

    @Override
    public void close() {
        hold.countDown();
        origin.close();
    }
}
