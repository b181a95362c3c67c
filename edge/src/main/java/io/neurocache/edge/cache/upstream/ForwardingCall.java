package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.Priority;
import org.jspecify.annotations.Nullable;

/**
 * A call that delegates to another call, which may be started later or replaced. It remembers
 * flow-control and timeout settings and applies them to each new delegate.
 */
public abstract class ForwardingCall implements OriginCall {
    private @Nullable OriginCall target;
    private String lastUpstream = "";
    private boolean isPaused;
    private boolean waitsForClient;
    private boolean isUnattended;
    private @Nullable Priority priority;

    /** Creates a call that has no delegate yet. */
    protected ForwardingCall() {}

    /** Sets the call to delegate to, or clears it if {@code next} is null. */
    public final void forwardTo(@Nullable OriginCall next) {
        lastUpstream = upstream();
        target = next;
        if (next != null && isPaused) {
            next.pause();
        }
        if (next != null && waitsForClient) {
            next.waitForClient();
        }
        if (next != null && isUnattended) {
            next.clientsLeft();
        }
        if (next != null && priority != null) {
            next.prioritize(priority);
        }
    }

    @Override
    public final void pause() {
        isPaused = true;
        if (target != null) {
            target.pause();
        }
    }

    @Override
    public final void resume() {
        isPaused = false;
        if (target != null) {
            target.resume();
        }
    }

    @Override
    public final void waitForClient() {
        waitsForClient = true;
        if (target != null) {
            target.waitForClient();
        }
    }

    @Override
    public final void clientsLeft() {
        isUnattended = true;
        if (target != null) {
            target.clientsLeft();
        }
    }

    @Override
    public final void clientJoined() {
        isUnattended = false;
        if (target != null) {
            target.clientJoined();
        }
    }

    /** Keeps the highest priority that it has been given, because clients may share the call. */
    @Override
    public final void prioritize(Priority wanted) {
        if (priority == null || wanted.precedes(priority)) {
            priority = wanted;
            if (target != null) {
                target.prioritize(wanted);
            }
        }
    }

    @Override
    public boolean isQueued() {
        return target != null && target.isQueued();
    }

    @Override
    public final boolean isServerAtWork() {
        return target != null && target.isServerAtWork();
    }

    @Override
    public final String upstream() {
        return target == null ? lastUpstream : target.upstream();
    }

    @Override
    public void cancel() {
        if (target != null) {
            target.cancel();
        }
    }
}
