package io.neurocache.neuroctl.command;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Encrypts connections to an edge. The certificate must be valid for the host of the request, which
 * need not be the edge's address. Over loopback any certificate is accepted, because nodes create
 * their own for development and no network is in between.
 */
final class EdgeTls extends SSLSocketFactory {
    private final SSLSocketFactory sockets;
    private final String host;
    private final boolean isLoopback;

    private static final class TrustAll implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    private EdgeTls(String host, boolean isLoopback) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, isLoopback ? new TrustManager[] {new TrustAll()} : null, null);
        this.sockets = context.getSocketFactory();
        this.host = host;
        this.isLoopback = isLoopback;
    }

    /**
     * Sets up a connection before it is opened.
     *
     * @param authority the host of the request, with or without a port
     */
    static void configure(HttpsURLConnection connection, String authority, InetAddress edge)
            throws IOException {
        boolean isLoopback = edge.isLoopbackAddress();
        try {
            connection.setSSLSocketFactory(
                    new EdgeTls(authority.replaceFirst(":\\d+$", ""), isLoopback));
        } catch (GeneralSecurityException e) {
            throw new IOException("TLS is not available: " + e.getMessage(), e);
        }
        // Consulted only if the handshake has not checked the name.
        connection.setHostnameVerifier((_, _) -> isLoopback);
    }

    @Override
    public Socket createSocket(Socket plain, String address, int port, boolean autoClose)
            throws IOException {
        SSLSocket socket = (SSLSocket) sockets.createSocket(plain, host, port, autoClose);
        if (!isLoopback) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
        }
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
