package io.neurocache.edge.client.pool;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.environment.PatientTimeout;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An attempt to open a connection for a pool. A single deadline covers the DNS lookup and all
 * handshakes.
 *
 * <p>The host's IP addresses are tried in turn. For example, {@code localhost} often resolves to
 * two addresses while the server listens on only one of them.
 */
abstract class ConnectAttempt {
    private static final long MIN_SHARE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    final ConnectionOwner owner;
    final ConnectionContext context;

    /**
     * The transfer that will use the connection first, or null if the connection is not being
     * opened for a particular transfer.
     */
    final @Nullable Transfer transfer;

    final long timeoutNanos;
    private final HostPort address;
    private final long deadlineNanos;
    private List<InetAddress> candidates = List.of();
    private int tried;
    private boolean over;
    private @Nullable PatientTimeout timer;
    private @Nullable Channel socket;

    ConnectAttempt(
            ConnectionOwner owner,
            ConnectionContext context,
            @Nullable Transfer transfer,
            long timeoutNanos) {
        this.owner = owner;
        this.context = context;
        this.transfer = transfer;
        this.timeoutNanos = timeoutNanos;
        this.address = context.address();
        this.deadlineNanos = context.nanoTime() + timeoutNanos;
    }

    /**
     * Opens a socket to one IP address.
     *
     * @param shareNanos the portion of the remaining time that is allotted to this address, or 0
     *     for the last address, which only the deadline of the whole attempt limits
     */
    abstract ChannelFuture open(InetSocketAddress target, long shareNanos);

    /**
     * Performs the protocol handshakes on a connected socket. The implementation must eventually
     * call {@link #finish}, {@link #next} or {@link #fail}.
     */
    abstract void handshake(Channel opened);

    void start() {
        if (!over) {
            String late = "could not connect within " + timeoutNanos / 1_000_000 + " ms";
            timer =
                    new PatientTimeout(
                            context.loop(), timeoutNanos, () -> fail(Kind.UNREACHABLE, late));
            // Handle the result in a separate task. A failure starts the next waiting call, so a
            // cached DNS failure would otherwise recurse once for every call in the queue.
            resolve(result -> context.loop().execute(() -> resolved(result)));
        }
    }

    /** Looks up the IP addresses to try and passes them to the callback. */
    void resolve(Consumer<HostResolver.Result> callback) {
        context.names().resolve(address.host(), context.loop(), callback);
    }

    private void resolved(HostResolver.Result result) {
        if (over) {
            return;
        }
        switch (result) {
            case HostResolver.Unknown(String reason) -> fail(Kind.UNREACHABLE, reason);
            case HostResolver.Known(List<InetAddress> found) -> {
                candidates = found;
                connect();
            }
        }
    }

    private void connect() {
        if (!context.sockets().tryAcquire()) {
            fail(
                    Kind.OVERLOADED,
                    "cannot open another connection because this node has reached its open file"
                            + " limit");
            return;
        }
        long leftNanos = Math.max(0, deadlineNanos - context.nanoTime());
        int untried = candidates.size() - tried;
        long shareNanos = untried == 1 ? 0 : Math.max(MIN_SHARE_NANOS, leftNanos / untried);
        InetAddress target = candidates.get(tried++);
        ChannelFuture opening = open(new InetSocketAddress(target, address.port()), shareNanos);
        if (opening.cause() != null) {
            // The socket could not be created. Handle the failure here, because Netty would notify
            // a listener on a different thread.
            context.sockets().release();
            fail(Kind.OVERLOADED, reason(opening.cause()));
            return;
        }
        Channel opened = opening.channel();
        socket = opened;
        opened.closeFuture().addListener(_ -> context.sockets().release());
        opening.addListener(done -> {
            if (!done.isSuccess()) {
                next(opened, reason(done.cause()));
            } else if (isCurrent(opened)) {
                handshake(opened);
            }
        });
    }

    /** Returns whether the attempt is still in progress and is using the given socket. */
    boolean isCurrent(Channel opened) {
        return !over && opened.equals(socket);
    }

    /**
     * Closes a failed socket and tries the next IP address. If no addresses are left, the attempt
     * fails with the given reason.
     */
    void next(Channel opened, String reason) {
        if (isCurrent(opened) && tried < candidates.size()) {
            closeSocket();
            connect();
        } else if (isCurrent(opened)) {
            fail(Kind.UNREACHABLE, reason);
        }
    }

    /** Ends the attempt, leaving the socket open so that the pool can take ownership of it. */
    void finish() {
        over = true;
        if (timer != null) {
            timer.cancel();
        }
    }

    void fail(Kind kind, String reason) {
        if (!over) {
            cancel();
            failed(FailedAttempt.unconnected(kind, reason));
        }
    }

    /** Reports the failure to the pool. */
    void failed(FailedAttempt failure) {
        owner.openFailed(transfer, failure);
    }

    /** Ends the attempt and closes its socket without notifying the pool. */
    void cancel() {
        finish();
        closeSocket();
    }

    private void closeSocket() {
        Channel opened = socket;
        socket = null;
        if (opened != null) {
            var _ = opened.close();
        }
    }

    static String reason(@Nullable Throwable thrown) {
        return thrown == null ? "cannot connect" : OriginFailure.reason(thrown);
    }
}
