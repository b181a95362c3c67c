package io.neurocache.edge.server;

import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.quic.BoringSSLContextOption;
import io.netty.handler.codec.quic.Quic;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.neurocache.base.x509.Certificates;
import io.neurocache.base.x509.RejectingTrustManager;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.tls.ServerCertificate;
import io.neurocache.edge.model.tls.ServerCertificates;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The TLS contexts of a listener's certificates: for TCP, and for QUIC if its library loads.
 * Immutable. Replaced as a whole; open connections keep their context.
 *
 * @param own for clients that send no server name; that of the default site, if there is one
 * @param sites the contexts of sites by host; null if {@code own} serves every name
 * @param quic the context for QUIC, which selects a certificate by name itself; null without HTTP/3
 */
record TlsContexts(
        ServerCertificates certificates,
        SslContext own,
        @Nullable HostMap<SslContext> sites,
        @Nullable QuicSslContext quic) {

    /**
     * The key exchange groups of QUIC. The library's default list lacks the first, which protects
     * recorded traffic from future quantum computers. Over TCP it is enabled by default.
     */
    private static final String[] QUIC_GROUPS = {"X25519MLKEM768", "X25519", "P-256", "P-384"};

    private static final String[] HTTP = {
        ApplicationProtocolNames.HTTP_2, ApplicationProtocolNames.HTTP_1_1
    };

    static TlsContexts of(ServerCertificates certificates, boolean http3) throws SSLException {
        HostMap<ServerCertificate> sites = certificates.sites();
        return new TlsContexts(
                certificates,
                tcpBuilder(certificates.unnamed(), HTTP).build(),
                sites == null ? null : tcpContexts(sites, certificates),
                http3 && Quic.isAvailable() ? quicContext(certificates) : null);
    }

    /** Hosts with the same certificate share a context, unless their clients need certificates. */
    private static HostMap<SslContext> tcpContexts(
            HostMap<ServerCertificate> sites, ServerCertificates certificates) throws SSLException {
        HostMap<SslContext> shared = sites.map(each -> tcpBuilder(each, HTTP).build());
        Map<String, SslContext> byHost = new HashMap<>();
        for (String host : sites.hosts()) {
            SslContext context = shared.find(host);
            if (certificates.needsClientCertificate(host)) {
                // Its own context also has its own session tickets: a session with another host
                // cannot be resumed here.
                var trusted = Objects.requireNonNull(certificates.clientAuthorities().find(host));
                context =
                        tcpBuilder(Objects.requireNonNull(sites.find(host)), HTTP)
                                .trustManager(trusted)
                                .clientAuth(ClientAuth.REQUIRE)
                                .build();
            }
            byHost.put(host, Objects.requireNonNull(context));
        }
        return new HostMap<>(byHost);
    }

    /** Returns the context for the name that a client has sent, if any; null if no site has it. */
    @Nullable SslContext tcp(@Nullable String name) {
        return name == null || sites == null ? own : sites.find(name);
    }

    /** Prepares a context for TCP, with the protocols for ALPN in the order of preference. */
    static SslContextBuilder tcpBuilder(ServerCertificate certificate, String... protocols) {
        return SslContextBuilder.forServer(certificate.key(), certificate.chain())
                .keyStoreType(Certificates.KEY_STORE)
                .trustManager(new RejectingTrustManager())
                .sslProvider(OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK)
                .protocols("TLSv1.3", "TLSv1.2")
                .ciphers(Http2SecurityUtil.CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                .applicationProtocolConfig(
                        new ApplicationProtocolConfig(
                                Protocol.ALPN,
                                SelectorFailureBehavior.NO_ADVERTISE,
                                SelectedListenerFailureBehavior.ACCEPT,
                                protocols));
    }

    /**
     * Returns the context of all QUIC connections. For sites it asks the contexts of their
     * certificates by name, in each handshake; a name without one fails the handshake. The key
     * exchange groups only count in this outer context, and so does the request for a client's
     * certificate. So hosts whose clients need one are not served.
     */
    private static QuicSslContext quicContext(ServerCertificates certificates) throws SSLException {
        ServerCertificate own = certificates.own();
        HostMap<ServerCertificate> sites = certificates.sites();
        if (sites == null) {
            return quicBuilder(own).build();
        }
        QuicSslContext unnamed = quicBuilder(certificates.unnamed()).build();
        HostMap<QuicSslContext> named = sites.map(certificate -> quicBuilder(certificate).build());
        return quicBuilder(own)
                .sni(name -> {
                    if (name == null) {
                        return unnamed;
                    }
                    return certificates.needsClientCertificate(name) ? null : named.find(name);
                })
                .build();
    }

    private static QuicSslContextBuilder quicBuilder(ServerCertificate certificate)
            throws SSLException {
        return QuicSslContextBuilder.forServer(keys(certificate), null)
                .trustManager(new RejectingTrustManager())
                .applicationProtocols(Http3.supportedApplicationProtocols())
                .option(BoringSSLContextOption.GROUPS, QUIC_GROUPS);
    }

    private static KeyManagerFactory keys(ServerCertificate certificate) throws SSLException {
        try {
            return Certificates.presenting(certificate.key(), certificate.chain());
        } catch (GeneralSecurityException | IOException e) {
            throw new SSLException("the certificate cannot be used for QUIC", e);
        }
    }
}
