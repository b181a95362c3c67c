package io.neurocache.edge.server;

import io.neurocache.edge.address.HostPort;
import io.neurocache.edge.config.Listener;
import io.neurocache.edge.exchange.ResponseListener;
import io.neurocache.edge.server.limits.ServerLimits;
import io.neurocache.edge.server.limits.ServerTimeouts;
import io.neurocache.edge.tls.ChallengeSource;
import io.neurocache.edge.tls.ServerCertificate;
import io.neurocache.edge.tls.ServerCertificates;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of a server.
 *
 * @param listener where it listens, on TCP and UDP, and for whom
 * @param certificates the certificates for TLS and HTTP/3; without them the server is plaintext
 *     only
 * @param limits limits on what clients may send or open
 * @param timeouts how long to wait for clients
 * @param responses receives the end of each response
 * @param challenges responds to TLS-ALPN-01 challenges of certificate authorities
 */
public record ServerOptions(
        Listener listener,
        @Nullable ServerCertificates certificates,
        ServerLimits limits,
        ServerTimeouts timeouts,
        ResponseListener responses,
        ChallengeSource challenges) {
    /** Returns options for plaintext with the default limits. */
    public static ServerOptions on(HostPort address) {
        return new ServerOptions(
                new Listener(address, Listener.Scheme.HTTPS, 0, List.of(), true),
                null,
                ServerLimits.defaults(),
                ServerTimeouts.defaults(),
                ResponseListener.NONE,
                ChallengeSource.NONE);
    }

    public ServerOptions at(Listener other) {
        return new ServerOptions(other, certificates, limits, timeouts, responses, challenges);
    }

    /** Returns a copy with TLS, and with HTTP/3 if the platform supports it. */
    public ServerOptions withIdentity(ServerCertificate certificate) {
        return withCertificates(ServerCertificates.of(certificate));
    }

    /** Returns the same for several certificates. */
    public ServerOptions withCertificates(ServerCertificates other) {
        return new ServerOptions(listener, other, limits, timeouts, responses, challenges);
    }

    public ServerOptions withLimits(ServerLimits other) {
        return new ServerOptions(listener, certificates, other, timeouts, responses, challenges);
    }

    public ServerOptions withTimeouts(ServerTimeouts other) {
        return new ServerOptions(listener, certificates, limits, other, responses, challenges);
    }

    /** Returns a copy that reports the end of each response. */
    public ServerOptions withResponseListener(ResponseListener other) {
        return new ServerOptions(listener, certificates, limits, timeouts, other, challenges);
    }

    /** Returns a copy that responds to challenges. */
    public ServerOptions withChallenges(ChallengeSource other) {
        return new ServerOptions(listener, certificates, limits, timeouts, responses, other);
    }
}
