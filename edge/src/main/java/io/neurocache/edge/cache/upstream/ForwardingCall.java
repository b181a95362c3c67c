package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.client.OriginCall;
import org.jspecify.annotations.Nullable;

/** A call that passes what its listener wants to another one, which may start later or change. */
abstract class ForwardingCall implements OriginCall {
    private @Nullable OriginCall target;
    private String lastUpstream = "";
    private boolean isPaused;
    private boolean waitsForClient;

    /** Replaces the other call; null while there is none. */
    final void forwardTo(@Nullable OriginCall next) {
        lastUpstream = upstream();
        target = next;
        if (next != null && isPaused) {
            next.pause();
        }
        if (next != null && waitsForClient) {
            next.waitForClient();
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
