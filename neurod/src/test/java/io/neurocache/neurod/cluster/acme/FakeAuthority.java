package io.neurocache.neurod.cluster.acme;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.neurocache.base.x509.CertificateIssuer;
import io.neurocache.base.x509.CertificateIssuer.Authority;
import io.neurocache.base.x509.CertificateIssuer.Validity;
import io.neurocache.base.x509.Pem;
import io.neurocache.base.x509.SubjectNames;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.shredzone.acme4j.toolbox.JSON;

/** An ACME server that issues certificates without a challenge and can send faulty replies. */
final class FakeAuthority implements AutoCloseable {
    /** The start of an encoded P-256 public key, in hexadecimal. */
    private static final String KEY_PREFIX = "3059301306072a8648ce3d0201";

    private static final int KEY_BYTES = 91;

    final AtomicInteger orders = new AtomicInteger();

    final AtomicInteger issued = new AtomicInteger();

    /** Whether finalized orders stay in progress, with the request to come back in ten minutes. */
    volatile boolean isProcessing;

    /** The text of the errors. */
    volatile String detail = "Refused";

    /** The validity period of the next certificate. */
    volatile Validity validity;

    /** The suggested renewal window for all certificates, or null if there is none. */
    volatile @Nullable Validity window;

    volatile boolean sendsWrongIssuer;

    private final CertificateIssuer issuer = new CertificateIssuer(new SecureRandom());
    private final String host;
    private final HttpServer server;
    private volatile String chain = "";

    private final Map<String, Integer> requests = new ConcurrentHashMap<>();
    private volatile Fault fault = new Fault("", 0, "", new AtomicInteger());

    /** The error with which the next requests for a path are answered. */
    private record Fault(String path, int status, String retryAfter, AtomicInteger remaining) {}

    FakeAuthority(String host, Validity validity) throws IOException {
        this.host = host;
        this.validity = validity;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    URI directory() {
        return URI.create(address() + "/dir");
    }

    /** Answers the next requests for a path with an error, and a Retry-After unless it is empty. */
    void fail(String path, int status, String retryAfter, int times) {
        fault = new Fault(path, status, retryAfter, new AtomicInteger(times));
    }

    int requests(String path) {
        return requests.getOrDefault(path, 0);
    }

    private void refuse(HttpExchange exchange, Fault with) throws IOException {
        byte[] body =
                "{\"type\": \"urn:ietf:params:acme:error:%s\", \"detail\": \"%s\"}"
                        .formatted(with.status == 429 ? "rateLimited" : "serverInternal", detail)
                        .getBytes(UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/problem+json");
        if (!with.retryAfter.isEmpty()) {
            exchange.getResponseHeaders().set("Retry-After", with.retryAfter);
        }
        exchange.sendResponseHeaders(with.status, body.length);
        exchange.getResponseBody().write(body);
    }

    private String address() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            String request = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            requests.merge(path, 1, Integer::sum);
            Fault current = fault;
            if (path.equals(current.path) && current.remaining.getAndDecrement() > 0) {
                refuse(exchange, current);
                return;
            }
            byte[] body = reply(path, request).replace("@", address()).getBytes(UTF_8);
            String type = path.equals("/chain") ? "pem-certificate-chain" : "json";
            exchange.getResponseHeaders().set("Content-Type", "application/" + type);
            exchange.getResponseHeaders().set("Replay-Nonce", "bm9uY2U");
            exchange.getResponseHeaders().set("Location", address() + "/order");
            if (status().equals("processing") && Set.of("/order", "/finalize").contains(path)) {
                exchange.getResponseHeaders().set("Retry-After", "600");
            }
            exchange.sendResponseHeaders(200, body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private String reply(String path, String request) throws GeneralSecurityException {
        Validity suggested = window;
        if (suggested != null && path.startsWith("/info/")) {
            return "{\"suggestedWindow\": {\"start\": \"%s\", \"end\": \"%s\"}}"
                    .formatted(suggested.from(), suggested.to());
        } else if (path.equals("/new")) {
            orders.incrementAndGet();
            chain = "";
        } else if (path.equals("/finalize")) {
            issued.incrementAndGet();
            chain = issue(requestedKey(request));
        }
        return switch (path) {
            case "/dir" ->
                    """
                    {%s "newNonce": "@/nonce", "newAccount": "@/account", "newOrder": "@/new"}
                    """
                            .formatted(suggested == null ? "" : "\"renewalInfo\": \"@/info\",");
            case "/nonce" -> "";
            case "/chain" -> chain;
            default ->
                    """
                    {"status": "%s", "authorizations": [],
                     "finalize": "@/finalize", "certificate": "@/chain"}
                    """
                            .formatted(status());
        };
    }

    private String status() {
        if (chain.isEmpty()) {
            return "ready";
        }
        return isProcessing ? "processing" : "valid";
    }

    private static PublicKey requestedKey(String request) throws GeneralSecurityException {
        String payload = new String(decode(request, "payload"), UTF_8);
        String csr = HexFormat.of().formatHex(decode(payload, "csr"));
        int start = csr.indexOf(KEY_PREFIX);
        byte[] key = HexFormat.of().parseHex(csr, start, start + 2 * KEY_BYTES);
        return KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(key));
    }

    private static byte[] decode(String json, String field) {
        return Base64.getUrlDecoder().decode(JSON.parse(json).get(field).asString());
    }

    private String issue(PublicKey key) throws GeneralSecurityException {
        Authority signer = newAuthority();
        var names = new SubjectNames(List.of(host), List.of());
        X509Certificate leaf = issuer.server(key, names, validity, signer);
        Authority sent = sendsWrongIssuer ? newAuthority() : signer;
        return Pem.encode("CERTIFICATE", leaf.getEncoded())
                + Pem.encode("CERTIFICATE", sent.certificate().getEncoded());
    }

    private Authority newAuthority() throws GeneralSecurityException {
        KeyPair keys = issuer.newKeys();
        return new Authority(issuer.authority("Fake CA", keys, validity), keys.getPrivate());
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
