package io.neurocache.edge.client.transport;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicSslEngine;
import io.neurocache.base.x509.RejectingTrustManager;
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
import org.jspecify.annotations.Nullable;

/**
 * TLS to peers. Accepts a peer that proves one of the keys listed for its address and whose
 * certificate is currently valid. Authorities and names are not checked, because the cluster
 * distributes the keys. Safe from any thread.
 *
 * <p>Engines are created without host and port, so that they send no SNI and cache no session: a
 * resumed session would skip the check of a key that has since been revoked.
 */
public final class PeerTls {

    /** How far the clocks of two nodes may differ. The Raft port tolerates the same. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofDays(1);

    /** The accepted keys of a peer, and why it was rejected. */
    public static final class Handshake {
        private final Set<KeyFingerprint> accepted;
        private volatile @Nullable String refusal;

        public Handshake(Set<KeyFingerprint> accepted) {
            this.accepted = accepted;
        }

        /** Returns why the certificate was rejected, or null if it was not. */
        public @Nullable String refusal() {
            return refusal;
        }
    }

    /** An entry goes with its engine. */
    private final Map<SSLEngine, Handshake> handshakes =
            Collections.synchronizedMap(new WeakHashMap<>());

    private final InstantSource clock;
    private final QuicSslContext context;

    /** Creates the TLS context. The native QUIC library must be available. */
    public PeerTls(InstantSource clock) {
        this.clock = clock;
        this.context =
                QuicSslContextBuilder.forClient()
                        .trustManager(new Keys())
                        .applicationProtocols(Http3.supportedApplicationProtocols())
                        .build();
    }

    public QuicSslEngine begin(ByteBufAllocator allocator, Handshake handshake) {
        QuicSslEngine engine = context.newEngine(allocator);
        handshakes.put(engine, handshake);
        return engine;
    }

    private void check(X509Certificate[] chain, @Nullable Handshake handshake)
            throws CertificateException {
        if (handshake == null) {
            throw new CertificateException("the handshake is unknown");
        }
        try {
            if (chain.length == 0) {
                throw new CertificateException("it presented no certificate");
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
                    "its key "
                            + shown
                            + " is not in the Raft log; expected while a node is replaced");
        }
        // The library derives the TLS alert from the type of the exception.
        Instant start = leaf.getNotBefore().toInstant();
        Instant end = leaf.getNotAfter().toInstant();
        if (clock.instant().isAfter(end.plus(MAX_CLOCK_SKEW))) {
            throw new CertificateExpiredException("its certificate expired at " + end);
        }
        if (clock.instant().isBefore(start.minus(MAX_CLOCK_SKEW))) {
            throw new CertificateNotYetValidException(
                    "its certificate is not valid before " + start);
        }
    }

    /** Checks the key of the leaf certificate, without certificate authorities. */
    private final class Keys extends RejectingTrustManager {
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            check(chain, handshakes.get(engine));
        }
    }
}
