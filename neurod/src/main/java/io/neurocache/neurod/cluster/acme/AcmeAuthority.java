package io.neurocache.neurod.cluster.acme;

import io.neurocache.base.x509.Certificates;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.config.Listener.Scheme;
import io.neurocache.edge.model.tls.AcmeCertificates;
import io.neurocache.edge.model.tls.ServerCertificate;
import io.neurocache.neurod.common.config.Acme;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Authorization;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.Order;
import org.shredzone.acme4j.OrderBuilder;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.RenewalInfo;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.Status;
import org.shredzone.acme4j.challenge.Challenge;
import org.shredzone.acme4j.challenge.Dns01Challenge;
import org.shredzone.acme4j.challenge.Http01Challenge;
import org.shredzone.acme4j.challenge.TlsAlpn01Challenge;
import org.shredzone.acme4j.challenge.TokenChallenge;
import org.shredzone.acme4j.connector.Connection;
import org.shredzone.acme4j.connector.NetworkSettings;
import org.shredzone.acme4j.connector.Resource;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.shredzone.acme4j.provider.GenericAcmeProvider;
import org.shredzone.acme4j.toolbox.JSONBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An ACME client for one certificate authority (CA), which {@link CertificateManager} uses to order
 * certificates and to find out when to renew them. Its methods block, but every wait has a timeout.
 * Only one thread may use an instance at a time.
 */
final class AcmeAuthority implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AcmeAuthority.class);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private static final Duration DNS_TIMEOUT = Duration.ofMinutes(2);
    private static final String NO_ACCOUNT = "urn:ietf:params:acme:error:accountDoesNotExist";

    private final Acme acme;
    private final KeyPair account;
    private final HttpClient client;
    private final Session session;

    /** Makes the response to a challenge available on all nodes. */
    interface Publisher {
        /**
         * Publishes the key authorization, and blocks until the CA can request it from any node.
         */
        void publish(String keyAuthorization) throws IOException, InterruptedException;
    }

    /**
     * The period in which the CA suggests renewing a certificate.
     *
     * @param nextCheck when to request the window again, or null if the CA did not specify a time
     */
    record RenewalWindow(Instant start, Instant end, @Nullable Instant nextCheck) {}

    /**
     * Creates a client and loads the trusted CA certificates, if any are configured. It does not
     * connect yet.
     */
    AcmeAuthority(Acme acme, KeyPair account) throws IOException, GeneralSecurityException {
        this.acme = acme;
        this.account = account;
        HttpClient.Builder builder =
                HttpClient.newBuilder()
                        .followRedirects(HttpClient.Redirect.NORMAL)
                        .connectTimeout(CONNECT_TIMEOUT);
        if (acme.authorities() != null) {
            var trust = Certificates.trusting(Certificates.read(acme.authorities()));
            builder.sslContext(Certificates.clientContext(trust.getTrustManagers()));
        }
        this.client = builder.build();
        this.session =
                new Session(
                        acme.directory(),
                        new GenericAcmeProvider() {
                            @Override
                            public HttpClient createHttpClient(NetworkSettings settings) {
                                return client;
                            }
                        });
    }

    /**
     * Orders a certificate for a host and waits until it is issued.
     *
     * @param attempt the number of earlier failed attempts, which determines the challenge type
     * @param replaced the certificate to identify to the CA as being renewed, or null
     * @throws AcmeException if the CA rejects the order
     * @throws IOException if the challenge response cannot be published to the cluster or to DNS
     */
    ServerCertificate order(
            String host, int attempt, @Nullable X509Certificate replaced, Publisher publisher)
            throws AcmeException, IOException, GeneralSecurityException, InterruptedException {
        Login login = login();
        OrderBuilder builder = login.newOrder().domain(host);
        if (replaced != null && session.resourceUrlOptional(Resource.RENEWAL_INFO).isPresent()) {
            AcmeCertificates.renewalId(replaced).ifPresent(builder::replaces);
        }
        Order order = builder.create();
        for (Authorization authorization : order.getAuthorizations()) {
            if (authorization.getStatus() != Status.VALID) {
                authorize(authorization, challengeType(acme, host, attempt), publisher);
            }
        }
        check(order.waitUntilReady(MAX_WAIT), order.getError());
        KeyPair keys = AcmeCertificates.newKeys();
        finalizeOrder(login, order, AcmeCertificates.request(host, keys));
        check(order.waitForCompletion(MAX_WAIT), order.getError());
        ServerCertificate issued =
                new ServerCertificate(
                        keys.getPrivate(), order.getCertificate().getCertificateChain());
        if (!issued.leaf().getPublicKey().equals(keys.getPublic())
                || !HostMap.covers(issued.hosts(), host)) {
            throw new AcmeException(
                    "the certificate authority issued a certificate for a different key or host");
        }
        return issued;
    }

    /** Logs in with the account key, and creates the account if it does not exist yet. */
    private Login login() throws AcmeException {
        AccountBuilder builder =
                new AccountBuilder()
                        .addEmail(acme.email())
                        .agreeToTermsOfService()
                        .useKeyPair(account);
        Acme.Binding binding = acme.binding();
        if (binding == null) {
            return builder.createLogin(session);
        }
        try {
            // Look for an existing account first, because some CAs accept an external account
            // binding only once.
            return new AccountBuilder().onlyExisting().useKeyPair(account).createLogin(session);
        } catch (AcmeServerException e) {
            if (!e.getType().toString().equals(NO_ACCOUNT)) {
                throw e;
            }
            // Specify HS256, because the default for long keys is HS512, which several CAs reject.
            return builder.withKeyIdentifier(binding.keyId(), binding.hmac())
                    .withMacAlgorithm("HS256")
                    .createLogin(session);
        }
    }

    /**
     * Returns the challenge type to use for an attempt. Successive attempts rotate through the
     * available types, because an obstacle such as a closed port or a read-only DNS zone affects
     * only one type.
     */
    static String challengeType(Acme acme, String host, int attempt) {
        List<String> types = new ArrayList<>();
        if (acme.dns() != null) {
            types.add(Dns01Challenge.TYPE);
        }
        for (Scheme scheme : host.startsWith("*") ? List.<Scheme>of() : acme.schemes()) {
            types.add(scheme == Scheme.HTTP ? Http01Challenge.TYPE : TlsAlpn01Challenge.TYPE);
        }
        return types.get(attempt % types.size());
    }

    /**
     * Submits the certificate signing request. This method replaces {@code Order.execute}, because
     * code that calls that method cannot be compiled without BouncyCastle.
     */
    private void finalizeOrder(Login login, Order order, byte[] request) throws AcmeException {
        try (Connection connection = session.connect()) {
            JSONBuilder claims = new JSONBuilder().putBase64("csr", request);
            connection.sendSignedRequest(order.getFinalizeLocation(), claims, login);
        }
    }

    private void authorize(Authorization authorization, String type, Publisher publisher)
            throws AcmeException, IOException, InterruptedException {

        TokenChallenge challenge =
                authorization
                        .<TokenChallenge>findChallenge(type)
                        .orElseThrow(() ->
                                new AcmeException(
                                        "the certificate authority does not offer the challenge"
                                                + " type "
                                                + type));
        Acme.Dns dns = acme.dns();
        if (dns == null || !(challenge instanceof Dns01Challenge byDns)) {
            publisher.publish(challenge.getAuthorization());
            trigger(authorization, challenge);
            return;
        }
        // This also works for a wildcard, whose identifier is the domain without the leading "*.".
        String name = "_acme-challenge." + authorization.getIdentifier().getDomain() + ".";
        DnsRecord record = new DnsRecord(dns, name, byDns.getDigest(), DNS_TIMEOUT);
        try {
            record.change(DnsRecord.Action.PRESENT);
            Thread.sleep(acme.dnsDelay());
            trigger(authorization, challenge);
        } finally {
            try {
                record.change(DnsRecord.Action.CLEANUP);
            } catch (IOException e) {
                LOG.warn("cannot remove the TXT record {}: {}", name, e.getMessage());
            }
        }
    }

    private static void trigger(Authorization authorization, Challenge challenge)
            throws AcmeException, InterruptedException {
        challenge.trigger();
        Status status = authorization.waitForCompletion(MAX_WAIT);
        check(
                status,
                authorization.findChallenge(challenge.getType()).flatMap(Challenge::getError));
    }

    private static void check(Status status, Optional<Problem> problem) throws AcmeException {
        if (status == Status.INVALID) {
            throw new AcmeException(
                    problem.flatMap(Problem::getDetail)
                            .orElse(
                                    "the certificate authority rejected the order without giving a"
                                            + " reason"));
        }
    }

    /**
     * Returns the renewal window that the CA suggests, or empty if no renewal information (RFC
     * 9773) is available for the certificate.
     */
    Optional<RenewalWindow> renewalWindow(X509Certificate certificate)
            throws AcmeException, IOException {
        // Close the client after a minute in case the body stalls, because the request timeout
        // applies only until the response headers arrive.
        CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES).execute(this::close);
        Optional<String> id = AcmeCertificates.renewalId(certificate);
        String base =
                session.resourceUrlOptional(Resource.RENEWAL_INFO).map(Object::toString).orElse("");
        if (id.isEmpty() || base.isEmpty()) {
            return Optional.empty();
        }
        URI url = URI.create(base + (base.endsWith("/") ? "" : "/") + id.get());
        // The account URL is only a placeholder, because requests for renewal information are not
        // signed.
        RenewalInfo info =
                session.login(acme.directory().toURL(), account).bindRenewalInfo(url.toURL());
        Optional<Instant> nextCheck = info.fetch();
        Instant start = info.getSuggestedWindowStart();
        Instant end = info.getSuggestedWindowEnd();
        if (end.isBefore(start) || end.isAfter(certificate.getNotAfter().toInstant())) {
            throw new AcmeException(
                    "the renewal window is invalid or ends after the certificate expires");
        }
        return Optional.of(new RenewalWindow(start, end, nextCheck.orElse(null)));
    }

    /** Aborts requests in progress. */
    @Override
    public void close() {
        client.shutdownNow();
    }
}
