package io.neurocache.edge.client.pool;

import io.netty.channel.ChannelInboundHandlerAdapter;
import io.neurocache.edge.client.transport.SilenceDetector;
import io.neurocache.edge.client.transport.SilenceTimer;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The base class for HTTP/2 and HTTP/3 connections, which carry many requests concurrently. It
 * tracks the open streams, detects silence, and moves through the following states.
 *
 * <pre>
 *   from      to        cause
 *   OPEN      DRAINING  GOAWAY, a refused stream, too many resets, or the pool closing
 *   OPEN      CLOSED    the idle timeout expires
 *   DRAINING  CLOSED    the last request ends
 *   any       CLOSED    a transport or protocol error, or an unresponsive server
 * </pre>
 */
abstract class SharedConnection extends ChannelInboundHandlerAdapter
        implements SilenceDetector.Target {
    private static final Logger LOG = LoggerFactory.getLogger(SharedConnection.class);

    final ConnectionOwner owner;
    final ConnectionContext context;
    final Set<SharedStream> streams = new LinkedHashSet<>();

    final SilenceDetector silence;

    /** The TLS server name with which the connection was opened. */
    String serverName = "";

    private final SilenceTimer idle;
    private final long createdNanos;
    private int resetsLeft;
    private boolean isReused;
    private boolean isDraining;
    private @Nullable String closeReason;

    /**
     * Creates a connection that stops accepting requests once {@code maxResets} of its streams have
     * been reset.
     *
     * @param probePeriods the number of ping intervals that the server has to react to a probe
     */
    SharedConnection(
            ConnectionOwner owner, ConnectionContext context, int maxResets, int probePeriods) {
        this.owner = owner;
        this.context = context;
        this.resetsLeft = maxResets;
        this.createdNanos = context.nanoTime();
        this.idle = new SilenceTimer(context.loop(), this::closeIdle);
        this.silence = new SilenceDetector(context.loop(), context.pingNanos(), probePeriods, this);
    }

    /** Returns whether the server and the transport allow another stream now. */
    abstract boolean mayOpenStream();

    abstract SharedStream createStream();

    /** Closes the channel immediately. */
    abstract void shutDown(String reason);

    /** Returns whether at least one request has already ended on this connection. */
    boolean isReused() {
        return isReused;
    }

    /** Returns whether the connection has stopped accepting new requests. */
    boolean isDraining() {
        return isDraining;
    }

    /** Returns the reason why the connection closed, or null if it is still open. */
    @Nullable String closeReason() {
        return closeReason;
    }

    /**
     * Returns whether the connection can accept the transfer now and is younger than {@code
     * maxAgeNanos}.
     */
    boolean hasRoom(Transfer transfer, long maxAgeNanos) {
        return !isDraining
                && serverName.equals(transfer.serverName())
                && context.nanoTime() - createdNanos < maxAgeNanos
                && mayOpenStream();
    }

    /** Returns how many of the transfers on this connection meet a condition. */
    long count(Predicate<Transfer> test) {
        return streams.stream()
                .filter(stream -> stream.transfer != null && test.test(stream.transfer))
                .count();
    }

    /** Creates and registers a new stream. The caller must attach a transfer to it. */
    SharedStream newStream() {
        if (streams.isEmpty()) {
            idle.pause();
            silence.start();
        }
        SharedStream stream = createStream();
        streams.add(stream);
        return stream;
    }

    /** Called when bytes have arrived, before they are decoded. */
    void received() {
        silence.received();
        idle.progressed();
    }

    /**
     * Counts a stream reset toward the connection's limit. This must be called before {@link
     * #ended}.
     */
    void wasReset() {
        isDraining |= --resetsLeft <= 0;
    }

    void ended(SharedStream stream) {
        streams.remove(stream);
        isReused = true;
        checkIdle();
        owner.released(stream);
    }

    /**
     * If no requests are active, closes a draining connection or starts the idle timeout of an open
     * connection.
     */
    void checkIdle() {
        if (streams.isEmpty() && isDraining) {
            close("the connection has finished draining");
        } else if (streams.isEmpty()) {
            silence.stop();
            idle.start(context.limits().idleTimeout().toNanos());
        }
    }

    /**
     * Stops accepting new requests, and closes the connection once the active requests have ended.
     */
    void retire() {
        isDraining = true;
        checkIdle();
        owner.capacityChanged();
    }

    /** Closes the connection and fails its active requests with the given reason. */
    void close(String reason) {
        if (closeReason == null) {
            LOG.debug("closing the connection to {}: {}", context.address(), reason);
            closeReason = reason;
            isDraining = true;
            silence.stop();
            idle.stop();
            owner.closed(this);
            shutDown(reason);
        }
    }

    private void closeIdle(long idleNanos) {
        close("the connection was idle for " + TimeUnit.NANOSECONDS.toMillis(idleNanos) + " ms");
    }
}
