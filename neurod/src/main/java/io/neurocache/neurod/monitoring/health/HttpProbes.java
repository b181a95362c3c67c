package io.neurocache.neurod.monitoring.health;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.neurocache.base.x509.Certificates;
import io.neurocache.base.x509.RejectingTrustManager;
import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.edge.EdgeCore;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.tls.KeyFingerprint;
import io.neurocache.neurod.cluster.Probe;
import io.neurocache.raft.auth.SharedSecret;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends health {@linkplain Probe probes} to other nodes as HTTP requests. A response is attributed
 * to a member only if the server proves that it holds one of that member's announced keys. This
 * check is skipped if the keys are unknown. This class is thread-safe.
 */
public final class HttpProbes implements Probe.Sender {
    private static final Logger LOG = LoggerFactory.getLogger(HttpProbes.class);

    /**
     * The value of the Host header. The name is reserved (RFC 6761) and cannot belong to a site, so
     * a probe is never forwarded to an origin.
     */
    private static final String HOST = "neurocache.invalid";

    private static final int TCP_TIMEOUT_MILLIS = 3_000;
    private static final int MAX_RESPONSE_BYTES = 16 << 10;

    private final EdgeCore edge;
    private final Supplier<SharedSecret> secret;
    private final Predicate<KeyFingerprint> isKeyOfMember;

    /**
     * Creates a sender.
     *
     * @param secret supplies the cluster's current secret, which is used to sign probes
     * @param isKeyOfMember tests whether a key has been announced by any current member
     */
    public HttpProbes(
            EdgeCore edge, Supplier<SharedSecret> secret, Predicate<KeyFingerprint> isKeyOfMember) {
        this.edge = edge;
        this.secret = secret;
        this.isKeyOfMember = isKeyOfMember;
    }

    @Override
    public void send(
            Probe.Transport transport,
            Probe.Destination address,
            Probe probe,
            Consumer<Probe.Result> callback) {
        switch (transport) {
            case TCP ->
                    Thread.ofVirtual()
                            .name("probe")
                            .start(() -> callback.accept(overTcp(address, probe)));
            case POOLED ->
                    edge.askPeer(
                            new PeerAddress(
                                    address.socket().host(),
                                    address.socket().port(),
                                    address.keys()),
                            new RequestHead(
                                    "GET", "https", HOST, probe.target(secret.get()), Fields.EMPTY),
                            new PooledResponse(callback));
        }
    }

    /**
     * Sends a probe over TCP and waits for the result. It uses a socket directly, because the JDK's
     * HTTP clients do not allow setting the Host header.
     */
    private Probe.Result overTcp(Probe.Destination address, Probe probe) {
        PinnedKeys keys = new PinnedKeys(address.keys());
        try (Socket socket = new Socket()) {
            SSLSocketFactory tls = Certificates.clientContext(keys).getSocketFactory();
            // Enforce the timeout by closing the socket, because that works even if the response
            // trickles in slowly.
            CompletableFuture.delayedExecutor(
                            TCP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> abort(socket));
            socket.connect(new InetSocketAddress(address.socket().host(), address.socket().port()));
            SSLSocket secure =
                    (SSLSocket)
                            tls.createSocket(
                                    socket, address.socket().host(), address.socket().port(), true);
            secure.setSSLParameters(Certificates.onlyTls13());
            String request =
                    "GET %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n"
                            .formatted(probe.target(secret.get()), HOST);
            secure.getOutputStream().write(request.getBytes(UTF_8));
            String response =
                    new String(secure.getInputStream().readNBytes(MAX_RESPONSE_BYTES), UTF_8);
            return parse(
                    response.startsWith("HTTP/1.1 200"),
                    response.substring(Math.max(0, response.indexOf("\r\n\r\n"))));
        } catch (IOException | IllegalArgumentException e) {
            // Treat a server with an unknown key as a sign of life, because the probed node may
            // have a new key that it has not been able to announce. Only another member's key
            // proves that the node is no longer at this address.
            KeyFingerprint key = keys.presented;
            boolean mayBeTheNode =
                    key != null && (address.keys().contains(key) || !isKeyOfMember.test(key));
            return mayBeTheNode
                    ? new Probe.Unrecognized()
                    : new Probe.Silence(OriginFailure.reason(e));
        }
    }

    private static void abort(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("cannot close a probe's socket", e);
        }
    }

    private static Probe.Result parse(boolean isOk, String body) {
        try {
            return isOk ? AdminJson.read(body, Probe.Answer.class) : new Probe.Unrecognized();
        } catch (IOException e) {
            LOG.debug("cannot read the response to a probe", e);
            return new Probe.Unrecognized();
        }
    }

    /**
     * A trust manager that accepts only the given keys and remembers which key the server
     * presented.
     */
    private static final class PinnedKeys extends RejectingTrustManager {
        private final Set<KeyFingerprint> accepted;
        private @Nullable KeyFingerprint presented;

        PinnedKeys(Set<KeyFingerprint> accepted) {
            this.accepted = accepted;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            presented = KeyFingerprint.of(chain[0]);
            if (!accepted.isEmpty() && !accepted.contains(presented)) {
                throw new CertificateException("a different node responded at this address");
            }
        }
    }

    /**
     * Collects the response to a probe on a pooled connection and passes the result to the
     * callback.
     */
    private static final class PooledResponse implements OriginListener {
        private final Consumer<Probe.Result> callback;
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private int status;

        PooledResponse(Consumer<Probe.Result> callback) {
            this.callback = callback;
        }

        @Override
        public void head(ResponseHead head, long bodyLength) {
            status = head.status();
        }

        @Override
        public void data(ByteBuf data) {
            if (body.size() < MAX_RESPONSE_BYTES) {
                body.writeBytes(ByteBufUtil.getBytes(data));
            }
            data.release();
        }

        @Override
        public void end(Fields trailers) {
            callback.accept(parse(status == 200, body.toString(UTF_8)));
        }

        @Override
        public void failed(OriginFailure failure) {
            callback.accept(
                    failure.kind() == OriginFailure.Kind.OVERLOADED
                            ? new Probe.NotSent()
                            : new Probe.Silence(failure.detail()));
        }
    }
}
