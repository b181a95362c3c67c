package io.neurocache.neurod.common.http;

import io.neurocache.edge.model.exchange.Exchange;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves a limited number of requests that may block, each on a virtual thread. */
public final class BlockingRequests {
    private static final Logger LOG = LoggerFactory.getLogger(BlockingRequests.class);

    private final String name;
    private final Semaphore permits;

    /** Responds to a request, unless it throws. */
    public interface Handler {
        void run() throws RequestException, IOException, InterruptedException;
    }

    public interface Source {
        Object get(Query query) throws RequestException, IOException, InterruptedException;
    }

    public BlockingRequests(String name, int limit) {
        this.name = name;
        this.permits = new Semaphore(limit);
    }

    /** Starts a handler. Above the limit, and if its I/O fails, the response is 503. */
    public void start(Exchange exchange, Handler handler) {
        if (!tryStart(exchange, handler)) {
            Responses.text(exchange, 503, "Too many requests at once.");
        }
    }

    /** The same for a handler that returns a record or a map. */
    public void json(Exchange exchange, Query query, Source source) {
        start(exchange, () -> Responses.json(exchange, source.get(query)));
    }

    /** Like {@link #start}, but returns false above the limit. */
    public boolean tryStart(Exchange exchange, Handler handler) {
        boolean isAdmitted = permits.tryAcquire();
        if (isAdmitted) {
            Thread.ofVirtual().name(name).start(() -> run(exchange, handler));
        }
        return isAdmitted;
    }

    // Top of the thread: the client must get a response.
    @SuppressWarnings("CatchingUnchecked")
    private void run(Exchange exchange, Handler handler) {
        try {
            handler.run();
        } catch (RequestException e) {
            e.send(exchange);
        } catch (IOException | InterruptedException e) {
            Responses.text(exchange, 503, "The request failed: " + e.getMessage() + ".");
        } catch (RuntimeException e) {
            LOG.error("cannot serve a request in {}", name, e);
            Responses.text(exchange, 500, "The request failed. The node's log says why.");
        } finally {
            permits.release();
        }
    }
}
