package io.neurocache.edge.client.transport;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.neurocache.base.x509.Certificates;
import io.neurocache.edge.address.OriginAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * TLS 1.2 and 1.3 to origins. Checks certificates against the authorities and the host name, and
 * resumes sessions. Safe from any thread.
 *
 * <p>Nothing is loaded until {@link #prepare}, because the JDK's 150 authorities take time and
 * memory, which a node with only plain HTTP origins does not need.
 */
public final class OriginTls {
    /** The timeout for sending close_notify when a connection is closed. */
    private static final long CLOSE_MILLIS = 1000;

    /** PEM files of authorities to trust in addition to those of the JDK. */
    private final List<Path> authorities;

    private record Contexts(SslContext http1, SslContext http2) {}

    /** Null until {@link #prepare}; then never replaced, so that sessions can be resumed. */
    private volatile @Nullable Contexts contexts;

    public OriginTls(List<Path> authorities) {
        this.authorities = authorities;
    }

    /**
     * Loads the authorities on the first call. Must have returned before {@link #handler} is
     * called. Must not run on an event loop.
     *
     * @throws SSLException when the authorities cannot be used; a later call tries again
     */
    public synchronized void prepare() throws SSLException {
        if (contexts == null) {
            TrustManagerFactory trusted = trust(readAll());
            contexts =
                    new Contexts(
                            context(trusted, ApplicationProtocolConfig.DISABLED),
                            context(
                                    trusted,
                                    new ApplicationProtocolConfig(
                                            ApplicationProtocolConfig.Protocol.ALPN,
                                            SelectorFailureBehavior.NO_ADVERTISE,
                                            SelectedListenerFailureBehavior.ACCEPT,
                                            ApplicationProtocolNames.HTTP_2,
                                            ApplicationProtocolNames.HTTP_1_1)));
        }
    }

    private List<X509Certificate> readAll() throws SSLException {
        List<X509Certificate> extra = new ArrayList<>();
        for (Path pem : authorities) {
            try {
                extra.addAll(Certificates.read(pem));
            } catch (IOException e) {
                throw new SSLException(
                        "cannot read the certificate authorities in " + pem + ": " + e, e);
            }
        }
        return extra;
    }

    private static SslContext context(
            TrustManagerFactory trusted, ApplicationProtocolConfig protocols) throws SSLException {
        return SslContextBuilder.forClient()
                .sslProvider(OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK)
                .protocols("TLSv1.3", "TLSv1.2")
                .applicationProtocolConfig(protocols)
                .trustManager(trusted)
                .endpointIdentificationAlgorithm("HTTPS")
                .build();
    }

    /**
     * Returns a handler for a connection.
     *
     * @param http2 whether to offer HTTP/2 besides HTTP/1.1
     */
    public SslHandler handler(ByteBufAllocator allocator, OriginAddress address, boolean http2) {
        Contexts prepared = contexts;
        if (prepared == null) {
            throw new IllegalStateException("prepare() must be called before TLS is used");
        }
        SslContext context = http2 ? prepared.http2 : prepared.http1;
        SslHandler handler = context.newHandler(allocator, address.host(), address.port());
        handler.setCloseNotifyFlushTimeout(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        if (address.host().indexOf('.') < 0 && address.host().indexOf(':') < 0) {
            // Netty names no server without a dot, such as a container, but some require it.
            SSLParameters parameters = handler.engine().getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(address.host())));
            handler.engine().setSSLParameters(parameters);
        }
        return handler;
    }

    private static TrustManagerFactory trust(List<X509Certificate> extra) throws SSLException {
        try {
            String algorithm = TrustManagerFactory.getDefaultAlgorithm();
            TrustManagerFactory system = TrustManagerFactory.getInstance(algorithm);
            system.init((KeyStore) null);
            if (extra.isEmpty()) {
                return system;
            }
            List<X509Certificate> all = new ArrayList<>(extra);
            for (TrustManager manager : system.getTrustManagers()) {
                if (manager instanceof X509TrustManager x509) {
                    all.addAll(List.of(x509.getAcceptedIssuers()));
                }
            }
            return Certificates.trusting(all);
        } catch (GeneralSecurityException | IOException failed) {
            throw new SSLException("cannot load the certificate authorities", failed);
        }
    }
}
