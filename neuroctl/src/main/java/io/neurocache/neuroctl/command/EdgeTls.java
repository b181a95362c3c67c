package io.neurocache.neuroctl.command;

import io.neurocache.base.x509.Certificates;
import io.neurocache.base.x509.ClusterAuthority;
import io.neurocache.base.x509.ClusterTrust;
import io.neurocache.base.x509.RejectingTrustManager;
import io.neurocache.cluster.client.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Encrypts connections to an edge. Its certificate must be from the cluster's CA, which a token or
 * the secret identifies, or else from a trusted CA and valid for the host of the request, which
 * need not be the edge's address. If none of these is set, an edge on this host may have any
 * certificate, because no network is in between.
 */
final class EdgeTls extends SSLSocketFactory {
    /** A token ends with the start of the hash of its cluster's CA. */
    private static final Pattern HASH = Pattern.compile("nc_.*\\.(\\p{XDigit}{32})");

    private final SSLSocketFactory sockets;
    private final String host;

    interface Trust {
        void check(X509Certificate[] chain, String type, Socket socket)
                throws GeneralSecurityException;
    }

    private EdgeTls(String host, Trust trust) throws IOException {
        TrustManager manager =
                new RejectingTrustManager() {
                    @Override
                    public void checkServerTrusted(
                            X509Certificate[] chain, String type, Socket socket)
                            throws CertificateException {
                        try {
                            trust.check(chain, type, socket);
                        } catch (GeneralSecurityException e) {
                            throw new CertificateException(e.getMessage(), e);
                        }
                    }
                };
        this.sockets = Certificates.clientContext(manager).getSocketFactory();
        this.host = host;
    }

    /** Returns whether a token is valid on all nodes. These can then be recognized. */
    static boolean isOfCluster(Settings settings, String token) throws IOException {
        return HASH.matcher(token).matches()
                || settings.secret().filter(each -> each.adminTokens().contains(token)).isPresent();
    }

    /** Returns whom a client with these settings and this token trusts. */
    static Trust trust(Settings settings, String token, boolean isLocal) throws IOException {
        List<String> hashes = new ArrayList<>();
        settings.secret().ifPresent(secret -> hashes.addAll(secret.authority().hashes()));
        Matcher hash = HASH.matcher(token);
        if (hash.matches()) {
            hashes.add(hash.group(1));
        }
        Path file = settings.path(Settings.Key.CA);
        if (isLocal && hashes.isEmpty() && file == null) {
            return (_, _, _) -> {};
        }
        TrustManagerFactory own = file == null ? null : read(file);
        return (chain, type, socket) -> {
            if (Stream.of(chain)
                    .map(ClusterAuthority::hashOf)
                    .anyMatch(shown -> hashes.stream().anyMatch(shown::startsWith))) {
                ClusterTrust.ofEdge(hashes, InstantSource.system()).checkServerTrusted(chain, type);
            } else {
                TrustManagerFactory factory = own == null ? Certificates.trustingJdk() : own;
                ((X509ExtendedTrustManager) factory.getTrustManagers()[0])
                        .checkServerTrusted(chain, type, socket);
            }
        };
    }

    private static TrustManagerFactory read(Path file) throws CommandException {
        try {
            return Certificates.trusting(Certificates.read(file));
        } catch (IOException | GeneralSecurityException e) {
            throw CommandException.failed(
                            "cannot read certificates in PEM from " + file,
                            "check --ca of neuroctl login, and NEURO_CA_FILE")
                    .causedBy(e);
        }
    }

    /**
     * Sets up a connection before it is opened.
     *
     * @param authority the host of the request, with or without a port
     */
    static void configure(HttpsURLConnection connection, String authority, Trust trust)
            throws IOException {
        connection.setSSLSocketFactory(new EdgeTls(authority.replaceFirst(":\\d+$", ""), trust));
    }

    /** Says in one sentence why a handshake failed. */
    static CommandException explain(SSLException e, Endpoint edge) {
        if (!(e.getCause() instanceof CertificateException)) {
            return CommandException.tryLater(
                            edge + " did not complete a TLS handshake",
                            "use the port of --edge-listen, 8080 by default")
                    .causedBy(e);
        }
        String reason = "is neither from this cluster nor from a trusted CA";
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateExpiredException
                    || cause instanceof CertificateNotYetValidException
                    || String.valueOf(cause.getMessage()).contains("check the clocks")) {
                reason = "is not valid now, or a clock is wrong";
            } else if (String.valueOf(cause.getMessage())
                    .matches("No (subject alt|name match).*")) {
                reason = "is for another host";
            }
        }
        return CommandException.failed(
                        "the certificate of " + edge + " " + reason + ", so nothing was sent",
                        "set NEURO_URL to a name in it, use a new token of this cluster, or name"
                                + " the CA with neuroctl login --ca or NEURO_CA_FILE")
                .causedBy(e);
    }

    @Override
    public Socket createSocket(Socket plain, String address, int port, boolean autoClose)
            throws IOException {
        SSLSocket socket = (SSLSocket) sockets.createSocket(plain, host, port, autoClose);
        // Makes the JDK's trust manager check the host, and HttpsURLConnection leave it to that.
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        return socket;
    }

    @Override
    public Socket createSocket(String address, int port) throws IOException {
        return createSocket(new Socket(address, port), address, port, true);
    }

    @Override
    public Socket createSocket(String address, int port, InetAddress local, int localPort)
            throws IOException {
        return createSocket(new Socket(address, port, local, localPort), address, port, true);
    }

    @Override
    public Socket createSocket(InetAddress address, int port) throws IOException {
        return createSocket(address.getHostAddress(), port);
    }

    @Override
    public Socket createSocket(InetAddress address, int port, InetAddress local, int localPort)
            throws IOException {
        return createSocket(address.getHostAddress(), port, local, localPort);
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return sockets.getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return sockets.getSupportedCipherSuites();
    }
}
