package io.neurocache.edge.client.transport;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.neurocache.base.x509.RejectingTrustManager;
import io.neurocache.edge.client.PeerTransport;
import io.neurocache.edge.model.tls.KeyFingerprint;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Provides TLS for connections to peers. A peer is accepted if it proves possession of one of the
 * keys listed for its address and its certificate is currently valid. The issuer and host name are
 * not checked, because the cluster distributes the keys itself. This class is thread-safe.
 *
 * <p>Engines are created without a host and port, so that they neither send SNI nor cache sessions.
 * A resumed session would skip the key check, and could therefore accept a key that has since been
 * revoked.
 */
public final class PeerTls {

    /**
     * The maximum tolerated clock difference between two nodes. Connections to the Raft port use
     * the same tolerance.
     */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofDays(1);

    /**
     * The state of one handshake: the keys that the peer may present and, if its certificate was
     * rejected, the reason.
     */
    public static final class Handshake {
        private final Set<KeyFingerprint> accepted;
        private volatile @Nullable String refusal;

        /**
         * Creates the state for a handshake in which the peer must present one of the given keys.
         */
        public Handshake(Set<KeyFingerprint> accepted) {
            this.accepted = accepted;
        }

        /** Returns why the certificate was rejected, or null if it was not. */
        public @Nullable String refusal() {
            return refusal;
        }
    }

    /**
     * The handshake state of each engine. The keys are weak, so an entry disappears when its engine
     * is garbage collected.
     */
    private final Map<SSLEngine, Handshake> handshakes =
            Collections.synchronizedMap(new WeakHashMap<>());

    private final InstantSource clock;
    private final SslContext context;

    /** Creates the TLS context for one transport. HTTP/3 requires the native QUIC library. */
    public PeerTls(PeerTransport transport, InstantSource clock) {
        this.clock = clock;
        this.context =
                transport == PeerTransport.TCP ? tcpContext(new Keys()) : quicContext(new Keys());
    }

    private static SslContext quicContext(Keys keys) {
        return QuicSslContextBuilder.forClient()
                .trustManager(keys)
                .applicationProtocols(Http3.supportedApplicationProtocols())
                .build();
    }

    private static SslContext tcpContext(Keys keys) {
        try {
            return OriginTls.builder(keys).protocols("TLSv1.3").build();
        } catch (SSLException e) {
            throw new IllegalStateException("cannot set up TLS 1.3 for peers", e);
        }
    }

    /**
     * Creates the TLS engine for a new QUIC connection. The engine accepts only the keys in {@code
     * handshake}. If it rejects the peer's certificate, it records the reason in {@code handshake}.
     */
    public QuicSslEngine beginQuic(ByteBufAllocator allocator, Handshake handshake) {
        QuicSslEngine engine = (QuicSslEngine) context.newEngine(allocator);
        handshakes.put(engine, handshake);
        return engine;
    }

    /**
     * Creates the TLS handler for a new TCP connection, which checks the peer's key as described in
     * {@link #beginQuic}. The caller must limit the duration of the handshake.
     */
    public SslHandler beginTcp(ByteBufAllocator allocator, Handshake handshake) {
        SslHandler handler = context.newHandler(allocator);
        handler.setHandshakeTimeoutMillis(0);
        handshakes.put(handler.engine(), handshake);
        return handler;
    }

    private void check(X509Certificate[] chain, @Nullable Handshake handshake)
            throws CertificateException {
        if (handshake == null) {
            throw new CertificateException("no handshake is registered for this TLS engine");
        }
        try {
            if (chain.length == 0) {
                throw new CertificateException("the peer presented no certificate");
            }
            check(chain[0], handshake.accepted);
        } catch (CertificateException e) {
            handshake.refusal = e.getMessage();
            throw e;
        }
    }

    private void check(X509Certificate leaf, Set<KeyFingerprint> accepted)
            throws CertificateException {
        KeyFingerprint shown = KeyFingerprint.of(leaf);
        if (!accepted.contains(shown)) {
            throw new CertificateException(
                    "the peer's key "
                            + shown
                            + " is not in the Raft log; this is normal while a node is being"
                            + " replaced");
        }
        // Throw specific exception types, because the QUIC library uses the type to choose the TLS
        // alert.
        Instant start = leaf.getNotBefore().toInstant();
        Instant end = leaf.getNotAfter().toInstant();
        if (clock.instant().isAfter(end.plus(MAX_CLOCK_SKEW))) {
            throw new CertificateExpiredException("the peer's certificate expired at " + end);
        }
        if (clock.instant().isBefore(start.minus(MAX_CLOCK_SKEW))) {
            throw new CertificateNotYetValidException(
                    "the peer's certificate is not valid before " + start);
        }
    }

    /**
     * A trust manager that checks the leaf certificate's key and validity period instead of
     * consulting certificate authorities.
     */
    private final class Keys extends RejectingTrustManager {
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            check(chain, handshakes.get(engine));
        }
    }
}
