package io.neurocache.edge.testing;

import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.client.PeerOptions;

/** Copies of the options for origins and peers, with one part replaced. */
public final class ClientOptions {
    private ClientOptions() {}

    public static OriginOptions with(OriginOptions base, OriginOptions.Pooling pooling) {
        return new OriginOptions(pooling, base.health(), base.authorities());
    }

    public static OriginOptions with(OriginOptions base, OriginOptions.Health health) {
        return new OriginOptions(base.pooling(), health, base.authorities());
    }

    public static PeerOptions with(PeerOptions base, PeerOptions.Limits limits) {
        return new PeerOptions(limits, base.times(), base.backOff());
    }

    public static PeerOptions with(PeerOptions base, PeerOptions.Times times) {
        return new PeerOptions(base.limits(), times, base.backOff());
    }

    public static PeerOptions with(PeerOptions base, PeerOptions.BackOff backOff) {
        return new PeerOptions(base.limits(), base.times(), backOff);
    }
}
