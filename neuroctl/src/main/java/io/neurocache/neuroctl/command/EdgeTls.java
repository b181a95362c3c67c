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
 * A socket factory for TLS connections to a node's HTTP port.
 *
 * <p>The node's certificate is accepted if it was issued by the cluster's CA, which is identified
 * by the token or the cluster secret. Otherwise it must come from a trusted CA and be valid for the
 * requested host, which may differ from the node's address. If the settings identify no CA, a node
 * on this host may present any certificate, because the connection does not cross a network.
 */
final class EdgeTls extends SSLSocketFactory {
    /**
     * Matches a cluster token and captures its last part, which is a prefix of the cluster CA's
     * hash.
     */
    private static final Pattern HASH = Pattern.compile("nc_.*\\.(\\p{XDigit}{32})");

    private final SSLSocketFactory sockets;
    private final String host;

    /** A check that throws an exception if a server's certificate chain is not trusted. */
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

    /**
     * Returns whether a token is valid throughout the cluster, in which case the client also knows
     * the CA needed to authenticate the nodes.
     */
    static boolean isOfCluster(Settings settings, String token) throws IOException {
        return HASH.matcher(token).matches()
                || settings.secret().filter(each -> each.adminTokens().contains(token)).isPresent();
    }

    /** Returns the certificate check to use with the given settings and token. */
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
                            "cannot read PEM certificates from " + file,
                            "check the file given by neuroctl login --ca or NEURO_CA_FILE")
                    .causedBy(e);
        }
    }

    /**
     * Configures TLS on a connection that has not been opened yet.
     *
     * @param authority the requested host, with an optional port
     */
    static void configure(HttpsURLConnection connection, String authority, Trust trust)
            throws IOException {
        connection.setSSLSocketFactory(new EdgeTls(authority.replaceFirst(":\\d+$", ""), trust));
    }

    /** Converts a handshake failure into an error that explains the cause to the user. */
    static CommandException explain(SSLException e, Endpoint edge) {
        if (!(e.getCause() instanceof CertificateException)) {
            return CommandException.tryLater(
                            edge + " did not complete a TLS handshake",
                            "use the node's --edge-listen port, 8080 by default")
                    .causedBy(e);
        }
        String reason = "was not issued by this cluster or a trusted CA";
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateExpiredException
                    || cause instanceof CertificateNotYetValidException
                    || String.valueOf(cause.getMessage()).contains("check the clocks")) {
                reason = "has expired or is not valid yet (check the clocks)";
            } else if (String.valueOf(cause.getMessage())
                    .matches("No (subject alt|name match).*")) {
                reason = "is for a different host";
            }
        }
        return CommandException.failed(
                        "the certificate of " + edge + " " + reason + ", so nothing was sent",
                        "set NEURO_URL to a host name in the certificate, use a new token from this"
                                + " cluster, or specify the CA with neuroctl login --ca or"
                                + " NEURO_CA_FILE")
                .causedBy(e);
    }

    @Override
    public Socket createSocket(Socket plain, String address, int port, boolean autoClose)
            throws IOException {
        SSLSocket socket = (SSLSocket) sockets.createSocket(plain, host, port, autoClose);
        // Have the JDK's trust manager verify the host name. This also makes HttpsURLConnection
        // skip its own check.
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
