package io.neurocache.edge.testing;

import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.client.OriginOptions.Pooling;
import io.neurocache.edge.client.PeerOptions;
import java.time.Duration;

/** Copies of the options for origins and peers, with one part replaced. */
public final class ClientOptions {
    private ClientOptions() {}

    public static OriginOptions with(OriginOptions base, OriginOptions.Pooling pooling) {
        return new OriginOptions(pooling, base.health(), base.authorities());
    }

    public static OriginOptions with(OriginOptions base, OriginOptions.Health health) {
        return new OriginOptions(base.pooling(), health, base.authorities());
    }

    /** The limits on the calls to a peer, and on the number of peers. */
    public record Limits(int maxStreams, int maxWaiting, int maxPeers) {}

    /** The timeouts for peers. */
    public record Times(
            Duration connect,
            Duration waiting,
            Duration head,
            Duration stall,
            Duration silence,
            Duration idle) {}

    /** The back-off of peers. */
    public record BackOff(Duration first, Duration max) {}

    public static PeerOptions with(PeerOptions base, Limits limits) {
        Pooling old = base.pooling();
        var pooling =
                new Pooling(
                        limits.maxStreams,
                        old.maxIdle(),
                        limits.maxWaiting,
                        old.waitTimeout(),
                        old.idleTimeout(),
                        old.maxAge());
        return new PeerOptions(
                base.transport(),
                pooling,
                limits.maxPeers,
                base.connect(),
                base.head(),
                base.stall(),
                base.silence(),
                base.firstBackOff(),
                base.maxBackOff());
    }

    public static PeerOptions with(PeerOptions base, Times times) {
        Pooling old = base.pooling();
        var pooling =
                new Pooling(
                        old.maxConnections(),
                        old.maxIdle(),
                        old.maxWaiting(),
                        times.waiting,
                        times.idle,
                        old.maxAge());
        return new PeerOptions(
                base.transport(),
                pooling,
                base.maxPeers(),
                times.connect,
                times.head,
                times.stall,
                times.silence,
                base.firstBackOff(),
                base.maxBackOff());
    }

    public static PeerOptions with(PeerOptions base, BackOff backOff) {
        return new PeerOptions(
                base.transport(),
                base.pooling(),
                base.maxPeers(),
                base.connect(),
                base.head(),
                base.stall(),
                base.silence(),
                backOff.first,
                backOff.max);
    }
}
