package io.neurocache.edge.server;

import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.codec.http3.Http3;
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
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.neurocache.base.x509.AuthorityTrust;
import io.neurocache.base.x509.Certificates;
import io.neurocache.base.x509.RejectingTrustManager;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.tls.ServerCertificate;
import io.neurocache.edge.model.tls.ServerCertificates;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The TLS contexts for a listener's certificates, covering TCP and, if its native library is
 * available, QUIC. This record is immutable and is replaced as a whole when the certificates
 * change. Open connections keep their original context.
 *
 * @param own the context for clients that do not send SNI. It uses the default site's certificate
 *     if there is a default site.
 * @param sites the contexts of the sites by host name, or null if {@code own} serves every name
 * @param quic the context for QUIC, which performs its own SNI lookup, or null if HTTP/3 is
 *     disabled
 */
record TlsContexts(
        ServerCertificates certificates,
        SslContext own,
        @Nullable HostMap<SslContext> sites,
        @Nullable QuicSslContext quic) {

    private static final String[] HTTP = {
        ApplicationProtocolNames.HTTP_2, ApplicationProtocolNames.HTTP_1_1
    };

    /** The maximum size of a client's certificate chain, which is parsed on an event loop. */
    private static final int MAX_CLIENT_CHAIN_BYTES = 16 << 10;

    static TlsContexts of(ServerCertificates certificates, boolean http3) throws SSLException {
        HostMap<ServerCertificate> sites = certificates.sites();
        return new TlsContexts(
                certificates,
                tcpBuilder(certificates.unnamed(), HTTP).build(),
                sites == null ? null : tcpContexts(sites, certificates),
                http3 && Quic.isAvailable() ? quicContext(certificates) : null);
    }

    /**
     * Builds the TCP context for each host. Hosts with the same certificate share a context, unless
     * they require client certificates.
     */
    private static HostMap<SslContext> tcpContexts(
            HostMap<ServerCertificate> sites, ServerCertificates certificates) throws SSLException {
        HostMap<SslContext> shared = sites.map(each -> tcpBuilder(each, HTTP).build());
        Map<String, SslContext> byHost = new HashMap<>();
        for (String host : sites.hosts()) {
            SslContext context = shared.find(host);
            if (certificates.needsClientCertificate(host)) {
                // A dedicated context has separate session tickets, so a client cannot bypass
                // authentication by resuming a session from another host.
                var trusted = Objects.requireNonNull(certificates.clientAuthorities().find(host));
                context =
                        tcpBuilder(Objects.requireNonNull(sites.find(host)), HTTP)
                                .trustManager(clientTrust(trusted))
                                .option(
                                        OpenSslContextOption.MAX_CERTIFICATE_LIST_BYTES,
                                        MAX_CLIENT_CHAIN_BYTES)
                                .clientAuth(ClientAuth.REQUIRE)
                                .build();
            }
            byHost.put(host, Objects.requireNonNull(context));
        }
        return new HostMap<>(byHost);
    }

    /**
     * Returns the context for the server name that a client sent, or null if no site matches the
     * name. A null name selects the default context.
     */
    @Nullable SslContext tcp(@Nullable String name) {
        return name == null || sites == null ? own : sites.find(name);
    }

    /**
     * Returns a context builder for TLS over TCP. The ALPN protocols must be given in order of
     * preference.
     */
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
     * Builds the context that all QUIC connections start with. If sites are configured, it looks up
     * the certificate by SNI during each handshake, and fails the handshake for unknown names.
     *
     * <p>The key exchange groups and client authentication can only be configured on this outer
     * context, not per host. Hosts that require client certificates are therefore not served over
     * QUIC.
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
                .applicationProtocols(Http3.supportedApplicationProtocols());
    }

    private static AuthorityTrust clientTrust(List<X509Certificate> authorities)
            throws SSLException {
        try {
            return new AuthorityTrust(authorities);
        } catch (GeneralSecurityException | IOException e) {
            throw new SSLException("the CA certificates cannot be used to verify clients", e);
        }
    }

    private static KeyManagerFactory keys(ServerCertificate certificate) throws SSLException {
        try {
            return Certificates.presenting(certificate.key(), certificate.chain());
        } catch (GeneralSecurityException | IOException e) {
            throw new SSLException("the certificate cannot be used for QUIC", e);
        }
    }
}
